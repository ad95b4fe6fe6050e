// The actor type for the transcripts of sdk/conform.

import { setTimeout as sleep } from 'node:timers/promises'
import * as pawl from 'pawl'
import { z } from 'zod'

class Refused extends pawl.Failure {
  left = 3
}

class Named extends pawl.Failure {
  static code = 'suite.named'
}

const errors = {
  refused: () => new Refused('no'),
  named: () => new Named('no'),
  crash: () => new RangeError('boom'),
  later: () => pawl.retry('busy', '5s'),
  again: () => pawl.retry('busy'),
  busy: () => pawl.notDone('busy', '5s'),
  network: () => new TypeError('fetch failed', { cause: { code: 'ECONNRESET' } }),
}

const bank = pawl.limit('bank', { atOnce: 2, rate: 100, per: '1m', share: 'tenant', each: 1 })
const llm = pawl.limit('llm', { per: '1m', share: 'tenant', rateEach: 900 })
const patient = pawl.backoff({ attempts: 2, first: '1s', max: '1m', timeout: '200ms', on: e => e instanceof Refused })

function gate() {
  let open
  return { promise: new Promise(resolve => (open = resolve)), open }
}
const [woken, tried] = [gate(), gate()]

class Suite extends pawl.Actor {
  static readOnly = ['peek']
  static indexes = ['sum']
  static limits = { limited: bank }
  static was = { sum: 'total' }
  static idle = '1m'
  static input = { add: { '~standard': { validate: value => (Number.isInteger(value) ? { value } : { issues: [{ message: 'no integer' }] }) } } }

  sum = 0
  items = []
  at = new Date(0)
  raw = new Uint8Array()
  entries = pawl.map()
  lines = pawl.log()
  #visits = 0

  async activate() {
    if (this.id === 'broken') throw errors.refused()
    this.#visits += 100
  }
  wipe() {
    pawl.clearState()
    return this.sum
  }
  note(n) {
    this.lines.append(n)
    this.lines.trim(5)
  }
  async recent(n) {
    return [await this.lines.length(), await this.lines.last(n)]
  }
  async speak() {
    await pawl.act(this, 'speak', () => this.lines.preview('hi'))
  }
  observe(how) {
    return pawl.outside(async () => {
      const seen = []
      for await (const u of how === 'follow' ? pawl.follow(b.lines, 'c0') : pawl.watch(b.peek, 0)) {
        if (seen.push(how === 'follow' ? `${u.kind} ${u.cursor} ${u.value ?? u.text}` : String(u)) === 3) break
      }
      return seen
    })
  }
  async deactivate() {
    if (this.id === 'loud') await pawl.start(b.echo, 'gone')
  }

  async having(sum) {
    const all = []
    for await (const { id, value, cursor } of pawl.find(Suite, 'sum', sum)) all.push([id, value, cursor])
    return all
  }
  async between([from, to, after]) {
    for await (const { id } of pawl.find(Suite, 'sum', { from, to }, { after })) return id
  }
  async tally() { return [...(await pawl.count(Suite, 'sum'))] }

  echo(value) { return value }
  add(n) { return (this.sum += n) }
  peek(n) { return (this.sum += n) }
  push(item) { this.items.push(item) }
  visit() { return ++this.#visits }
  fetch(key) { return this.entries.get(key) }
  book() { return pawl.once('book', b.add, 1, pawl.undo(b.add, -1)) }
  propose() { pawl.offer(Suite.ref('b'), 'paid', 5, { key: 'evt' }) }
  gathered(results) { return results.map(r => `${r.name}=${r.error ? r.error.code : r.value}`) }
  won(r) { return `${r.name}=${r.error ? r.error.code : r.value}` }

  decided({ value, error }) { return error ? error.code : value }

  about() {
    const { invocation, step, attempt } = pawl.current()
    return [this.id, invocation, step, attempt, pawl.label('tenant') ?? '', pawl.undoneId()]
  }
  touch() {
    this.raw = Buffer.concat([this.raw, this.raw])
    return Math.floor(this.at.getTime() / 1000)
  }
  store() {
    this.entries.clear()
    this.entries.set('k', 1)
    this.entries.delete('j')
  }
  async scan() {
    const all = []
    for await (const [key, value] of this.entries) all.push(`${key}=${value}`)
    return all
  }
  fail(how) {
    this.sum++
    this.items.push('x')
    throw errors[how]()
  }
  misuse(how) {
    this.sum++
    if (how === 'result') return new WeakMap()
    if (how === 'field') this.items.push(new WeakMap())
    if (how === 'tail') pawl.tail(b.add, 1)
    if (how === 'target') pawl.tell(() => {})
  }
  async nest() {
    this.sum += 10
    return (await b.add(1)) + this.sum
  }
  async outlive() {
    await b.add(1).catch(() => {})
    await woken.promise
    for (const send of [() => pawl.tell(b.add, 2), () => pawl.schedule('s', 60, b.add, 2), () => b.add(2)]) await (async () => send())().catch(() => {})
    tried.open()
  }
  async wake() {
    woken.open()
    await tried.promise
    return 'tried'
  }
  async rescue() {
    try {
      await b.add(1)
    } catch (e) {
      if (e instanceof Refused) return `${e.message}: ${e.left}`
      throw e
    }
  }
  next(id) {
    this.sum++
    return pawl.tail(id ? Suite.ref(id).add : this.add, 3)
  }
  send(how) {
    if (how === 'tell') pawl.tell(b.add, 1)
    if (how === 'label') pawl.withLabel('tenant', 'y', () => pawl.tell(b.add, 1))
    if (how === 'tell' || how === 'label') pawl.tell(b.add, 2)
    if (how === 'later') pawl.later('15m', b.add, 1)
    if (how === 'at') pawl.later(this.at, b.add, 1)
    if (how === 'every') pawl.schedule('s', { every: '1m' }, b.add, 1)
    if (how === 'cron') pawl.schedule('s', { cron: '0 2 * * *', zone: 'Europe/Vienna' }, b.add, 1)
    if (how === 'unschedule') pawl.unschedule('s')
    if (how === 'topic') {
      const t = pawl.topic('t')
      t.subscribe(this.add)
      t.publish(1)
      t.unsubscribe()
    }
  }
  async launch() {
    return (await pawl.start(b.add, 1, { key: 'k', after: '1s' })).result()
  }
  perform(how) {
    const work = key => {
      if (how === 'key') return key
      if (how === 'long') {
        pawl.saveProgress(1)
        return sleep(600_000, undefined, { signal: pawl.signal() })
      }
      if (how === 'tell') return pawl.tell(b.add, 1)
      if (how === 'read') return readAll()
      if (how === 'answer') return pawl.answer(b, 'ok', 1)
      throw errors[how]()
    }
    return pawl.act(this, 'work', work, pawl.undo(b.add, -1))
  }
  tidy() { pawl.defer(this.tidied) }
  tidied({ error }) { return error ? error.code : 'fine' }
  halt() { return pawl.cancel(b, 'enough') }
  async supervise() {
    const invocation = await pawl.start(b.add, 1, { within: '5m' })
    const { status, why, actor, method, step, attempts, deadline } = await invocation.status()
    await invocation.cancel('enough')
    return [status, why, actor, method, step, attempts, Math.floor(deadline / 1000)].join(' ')
  }
  async linger(keep) {
    const wait = () => sleep(60_000, undefined, { signal: pawl.signal() })
    try {
      return await b.echo(await pawl.act(this, 'work', () => (keep ? wait().catch(() => 'partial') : wait())))
    } catch (e) {
      return b.echo(`${e.code}: ${e.message}`)
    }
  }
  limited() {
    return pawl.act(this, 'charge', key => key, bank)
  }
  async persist(how) {
    const hang = () => new Promise(resolve => pawl.signal().addEventListener('abort', () => resolve('late')))
    try {
      return await pawl.act(this, 'work', how === 'hang' ? hang : () => Promise.reject(errors[how]()), patient, bank, llm.cost(30))
    } catch (e) {
      return pawl.outcomeUnknown(e) ? `${e.message}, in doubt` : e.message
    }
  }
  monthly() {
    pawl.schedule('bill', { months: 3, zone: 'Europe/Vienna', from: pawl.current().due }, this.monthly)
    return pawl.current().due / 1000
  }
  hourly() {
    pawl.schedule('alone', { cron: '@hourly', overlap: 'skip' }, flow.ref('a'), 'nap')
    pawl.schedule('together', { cron: '@hourly', overlap: 'allow' }, flow.ref('a'), 'nap')
    pawl.schedule('plain', { cron: '@hourly', overlap: 'in_order' }, flow.ref('a'), 'nap')
  }
  async tend() {
    const of = flow.ref((await pawl.schedules(flow))[1].id)
    await pawl.pauseSchedule('s', of)
    const run = await pawl.triggerSchedule('s', of)
    const { started } = await pawl.backfillSchedule('s', of, new Date(0), new Date(86_400_000), { repeat: true })
    pawl.schedule('s', { cron: '@hourly', within: '1m' }, of, 'nap')
    return run + started[0]
  }
  nightly() {
    pawl.schedule('nightly', { cron: '@daily', zone: 'Europe/Vienna', misfire: 'none' }, this.limited)
  }
  async inquire() {
    return (await pawl.ask('ok', 'subject', { within: '1m' })).wait()
  }
}

const b = Suite.ref('b')

const described = r => `${r.name}=${r.error ? r.error.code : r.value}`

const flow = pawl.workflow('flow', async (how, id) => {
  switch (how) {
    case 'nap':
      try {
        await pawl.sleep('nap', '1m')
      } catch (e) {
        await b.echo('caught')
        throw e
      }
      return 'awake'
    case 'batch': {
      const notes = pawl.receiveBatch('note', { most: 3, quiet: '1m' })
      await notes.reply((await notes).length)
      return notes
    }
    case 'progress':
      return pawl.act('copy', async () => {
        const page = pawl.savedProgress() ?? 0
        pawl.saveProgress(page + 1)
        await pawl.commitProgress(page + 2)
        return page
      })
    case 'token':
      return pawl.act('set', () => pawl.tryToken())
    case 'withdraw':
      return pawl.cancelRun(flow.ref('b'), 'withdrawn', { orWait: true })
    case 'note':
      await pawl.offer(flow.ref('b'), 'note', 4, { key: 'evt', orStart: 'batch', nextRun: true })
      return 'noted'
    case 'request':
      return pawl.act('ask', key => pawl.request(flow.ref('b'), 'note', 4, { key, timeout: '1m' }))
    case 'receive':
      try {
        return `paid=${await pawl.receive('paid', { within: '1m' })}`
      } catch (e) {
        if (e instanceof pawl.Expired) return 'paid=expired'
        throw e
      }
    case 'child':
      return pawl.delegate('y', b.add, 2, { within: '1m', undo: pawl.undo(b.add, -2) }).wait()
    case 'all':
      return (await pawl.all([pawl.delegate('x', b.add, 1), pawl.delegate('y', flow.ref('b'), 'nap')])).map(described)
    case 'any': {
      const x = pawl.delegate('x', b.add, 1)
      return (await pawl.any([pawl.sleep('limit', '1m'), x])).name
    }
    case 'charge':
      return [await pawl.actOn('charge', (order, key) => `${order} ${key}`, 'order'), Number(pawl.now()), pawl.replaying()]
    case 'claim':
      return (await pawl.receive('claim', { schema: z.object({ amount: z.number().default(0) }) })).amount
    case 'deliver':
      return (await pawl.start(flow.ref(pawl.uniqueId()), 'nap')).hasBegun()
    case 'draw':
      return [pawl.random(), pawl.uuid('order'), pawl.uuid('order')]
    case 'clean':
      await pawl.cleanUp(() => pawl.act('delete', () => pawl.signal().aborted))
      await pawl.dropUndos()
      return how
    case 'patch':
      return await pawl.patched('audit')
  }
  return pawl.tail(flow.ref(id), 'nap')
}, { keep: '1m', limitRuns: pawl.limit('flows', { atOnce: 1000, share: 'tenant', each: 500 }) })

await pawl.serve(Suite, flow)

async function readAll() {
  const all = [await b.peek(0), ...(await pawl.count(Suite, 'sum')).values(), ...(await Array.fromAsync(pawl.readLog(b.lines, 2))).map(([, entry]) => entry)]
  return String(all.reduce((sum, n) => sum + n))
}
