// Errors of actions and mistakes in the code, on the real engine. Each case is judged by the effects that the outside has seen.

import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, readFile, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import PQueue from 'p-queue'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { z } from 'zod'

let dir, effects, lines
beforeEach(() => ([dir, effects, lines] = [mkdtempSync(join(tmpdir(), 'pawl')), [], []]))
afterEach(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

const quick = pawl.backoff({ first: '1ms', max: '1ms' })
const impatient = pawl.backoff({ first: '1ms', max: '1ms', patient: false })
const effect = (name, input = 1, ...options) => pawl.actOn(name, () => void effects.push(name), input, ...options)
const refund = pawl.undoFunction('refund', () => effects.push('refund'))
const answering = status => Object.assign(new Error(`the bank answers ${status}`), { status })

async function deploy(version, code, options, ...others) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: (...line) => lines.push(line) })
  const order = pawl.workflow('order', code, options)
  await pawl.serve(order, ...(others.length > 0 ? others : [refund]))
  return order
}

async function settled(order, statuses = ['done', 'failed', 'parked', 'canceled']) {
  for (let tries = 0; ; tries++, await pause(10)) {
    const [run] = await order.runs()
    if (statuses.includes(run.status) || tries === 6000) return run
  }
}

/** Runs a workflow until it ends or is parked. */
async function outcome(code, options) {
  const order = await deploy('v1', code, options)
  await pawl.start(order.ref('1'))
  const run = await settled(order)
  if (run.status === 'failed') await order.waitUndos('1')
  return run
}

/** Tries a second card after any Failure, as a careless program does. */
const withSecondCard = (charge, policy = quick) => async () => {
  try {
    await pawl.act('charge', charge, policy, pawl.undo(refund))
  } catch (e) {
    if (!(e instanceof pawl.Failure)) throw e
    await effect('second card')
  }
}

const failing = (...errors) => () => {
  effects.push('try')
  if (errors.length > 0) throw errors.shift()
}

test('an action outlasts a short outage', async () => {
  assert.equal((await outcome(withSecondCard(failing(answering(503), new TypeError('fetch failed', { cause: new Error('no certificate') }))))).status, 'done')
  assert.deepEqual(effects, ['try', 'try', 'try'])
})

const mail = () => (effects.push('mail'), undefined.id)

for (const [how, action] of Object.entries({
  'takes no key': () => pawl.actOn('mail', to => mail(to), 'ann'),
  'ignores its key': () => pawl.actOn('mail', async (to, _key) => mail(to), 'ann'),
  'has no input': () => pawl.act('mail', _key => mail()),
})) {
  test(`a bug in an action that ${how} waits for the next release`, async () => {
    assert.match((await outcome(action)).why, /did not use its idempotency key/)
    assert.deepEqual(effects, ['mail'])
    await deploy('v2', action)
    while (effects.length < 2) await pause(10)
  })
}

test('a bug in an action that has used its key is retried', async () => {
  const charge = key => effects.push(key) % 2 === 0 || undefined.id
  const run = await outcome(async () => {
    await pawl.act('asks', () => charge(pawl.actionKey()))
    await pawl.actOn('takes', ({ cents }, key) => charge(key + cents), { cents: 1 })
    await pawl.actOn('spreads', (...args) => charge(args[1]), 1)
  })
  assert.deepEqual([run.status, effects.length], ['done', 6])
})

test('without patience, ten unexpected errors park the run with its undo, and one of them is logged', async () => {
  const keys = new Set()
  const error = answering(503)
  const run = await outcome(withSecondCard(key => (keys.add(key), failing(error)()), impatient))
  assert.equal(run.status, 'parked')
  assert.match(run.why, /the bank answers 503/)
  assert.deepEqual([effects, keys.size], [Array(10).fill('try'), 1])
  const withError = lines.filter(([, , details]) => details.err)
  assert.deepEqual(withError.map(([level, , { err, actor, action }]) => [level, err === error, actor, action]), [['error', true, 'order/1', 'charge']])
  assert.ok(lines.some(([level, , details]) => level === 'warn' && details.action === 'charge'), 'the engine has logged the retry')
})

test('the action of a workflow goes on asking a parked run', async () => {
  const stock = pawl.workflow('stock', () => Promise.reject(new TypeError('a bug')))
  const ask = key => (effects.push('try'), pawl.request(stock.ref('a'), 'reserve', 1, { key, orStart: 0 }))
  const order = await deploy('v1', () => pawl.act('ask', ask, quick), undefined, stock)
  await pawl.start(order.ref('1'))
  while (effects.length < 12) assert.ok(!['parked', 'failed'].includes((await order.runs())[0].status))
})

test('an error of Pawl in an action is no refusal', async () => {
  const once = pawl.backoff({ attempts: 1 })
  assert.equal((await outcome(withSecondCard(failing(new pawl.PawlError('no_reply', 'the run has ended')), once))).status, 'parked')
  assert.deepEqual(effects, ['try'])
})

test('a misuse in an action parks the run at once', async () => {
  const run = await outcome(withSecondCard(() => (effects.push('try'), pawl.sleep('nap', 1))))
  assert.deepEqual([run.status, ...effects], ['parked', 'try'])
})

class CardError extends Error {}

test('a listed class is a refusal, unless the server has failed', async () => {
  const declined = status => Object.assign(new CardError('declined'), { status })
  const run = await outcome(async () => {
    await effect('reserve', 1, pawl.undo(refund))
    await pawl.act('charge', failing(declined(402)), pawl.undo(refund)).catch(e => {
      effects.push([e instanceof CardError, e.status, pawl.isRefusal(e)].join())
      throw e
    })
  }, { errors: [CardError] })
  assert.deepEqual([run.status, ...effects], ['failed', 'reserve', 'try', 'true,402,true', 'refund'])
  const flow = pawl.workflow('flow', withSecondCard(failing(declined(500))), { errors: [CardError] })
  await explore([flow, refund], () => flow.ref('a')(), { failures: 0 })
  assert.deepEqual(effects.slice(4), ['try', 'try'])
})

test('a refusal after a try without an answer is no Failure: the run fails, and sends the undo', async () => {
  const run = await outcome(withSecondCard(failing(pawl.retry('no answer'), new pawl.Failure('declined'))))
  assert.deepEqual([run.status, ...effects], ['failed', 'try', 'try', 'refund'])
})

test('nor is it one in a method, or for its caller', async () => {
  class Till extends pawl.Actor {
    charge() {
      return pawl.act(this, 'charge', failing(pawl.retry('no answer'), new pawl.Failure('declined')), quick).catch(e => {
        effects.push(e instanceof pawl.Failure)
        throw e
      })
    }
  }
  await deploy('v1', () => {}, {}, Till)
  await assert.rejects(Till.ref('a').charge(), e => !(e instanceof pawl.Failure) && pawl.outcomeUnknown(e) && /declined/.test(e.message))
  assert.deepEqual(effects, ['try', 'try', false])
})

test('a method whose action is parked keeps none of its changes, and goes on after a resume', async () => {
  const charge = failing(...Array(10).fill(answering(500)))
  class Till extends pawl.Actor {
    sales = 0
    async sell() {
      this.sales++
      await pawl.act(this, 'charge', charge, impatient).catch(() => pawl.act(this, 'second card', () => effects.push('second card')))
      return this.sales
    }
  }
  await deploy('v1', () => {}, {}, Till)
  const sale = await pawl.start(Till.ref('a').sell)
  await assert.rejects(sale.result(), { code: 'outcome_unknown', message: /holds its actor/ })
  spawnSync(process.env.PAWL_BIN, ['invocations', 'resume', sale.id, '--engine', dir])
  assert.deepEqual([await sale.result(), effects], [1, Array(11).fill('try')])
  assert.doesNotMatch(lines.join(), /was changed/)
})

test('explore fails with the error of an action that would be parked', async () => {
  const flow = pawl.workflow('flow', () => pawl.act('charge', () => ({}).recipt.id))
  await assert.rejects(explore([flow], () => flow.ref('a')(), { failures: 0 }), /Cannot read properties of undefined/)
})

for (const save of [pawl.saveProgress, pawl.commitProgress]) {
  test(`${save.name} records its value and ends the loop after a time-out`, async () => {
    const run = await outcome(() => pawl.act('copy', async () => {
      if (pawl.savedProgress()) return void effects.push(pawl.savedProgress())
      await new Promise(resolve => pawl.signal().addEventListener('abort', resolve))
      await save('job 7')
      effects.push('a further chunk')
    }, pawl.backoff({ first: '1ms', timeout: '100ms' })))
    assert.deepEqual([run.status, ...effects], ['done', 'job 7'])
  })

  test(`${save.name} ends the loop after a cancel`, async () => {
    const order = await deploy('v1', () => pawl.act('copy', async () => {
      await pawl.outside(() => pawl.cancel(order.ref('1')))
      for (let chunk = 0; ; chunk++, await pause(1)) await save(chunk)
    }))
    await pawl.start(order.ref('1'))
    assert.equal((await settled(order)).status, 'canceled')
  })
}

test('a method behind a shared queue has to name its actor', async () => {
  const queue = new PQueue({ concurrency: 1 })
  class Invoice extends pawl.Actor {
    byContext() {
      return queue.add(() => pawl.act('charge', () => effects.push(this.id)))
    }
    byName() {
      return queue.add(() => pawl.act(this, 'charge', () => effects.push(this.id)))
    }
  }
  await deploy('v1', () => {}, {}, Invoice)
  await Promise.all(['a', 'b'].map(id => assert.rejects(Invoice.ref(id).byContext(), /does not name its actor/)))
  assert.deepEqual(effects, [])
  await Promise.all(['a', 'b'].map(id => Invoice.ref(id).byName()))
  assert.deepEqual(effects.sort(), ['a', 'b'])
})

test('a change that a method would lose is refused', async () => {
  class Ledger extends pawl.Actor {
    entries = pawl.map()
    receipt = ''
    async changeCopy() {
      this.entries.set('a', { cents: 1 })
      ;(await this.entries.get('a')).cents++
    }
    async changeInAction() {
      await pawl.act(this, 'charge', () => void (this.receipt = 'r'))
      await pawl.act(this, 'ship', () => effects.push('ship'))
    }
  }
  await deploy('v1', () => {}, {}, Ledger)
  await assert.rejects(Ledger.ref('a').changeCopy(), /is a copy/)
  await assert.rejects(Ledger.ref('a').changeInAction(), /changes Ledger.receipt/)
  assert.deepEqual(effects, [])
})

test('a wait for a foreign promise parks the run before its next step', async () => {
  let release
  const order = await deploy('v1', async () => {
    await new Promise(resolve => readFile(new URL(import.meta.url), () => (release = resolve)))
    await effect('charge')
  })
  await pawl.start(order.ref('1'))
  do await order.runs()
  while (!release)
  release()
  const run = await settled(order)
  assert.match(run.why, /a promise that is not Pawl's/)
  assert.deepEqual(effects, [])
})

/** Lets a run wait for the event go under one release, and continue under the next. */
async function upgraded(old, next, { events = {}, versions = ['v1', 'v2'] } = {}) {
  let order = await deploy(versions[0], old)
  for (const [name, value] of Object.entries(events)) await pawl.offer(order.ref('1'), name, value)
  await pawl.start(order.ref('1'))
  while (!(await settled(order, ['waiting'])).at.includes('go')) await pause(10)
  order = await deploy(versions[1], next)
  await pawl.offer(order.ref('1'), 'go', true)
  return [(await settled(order)).status, ...effects]
}

test('a renamed step differs', async () => {
  const billing = step => async () => (await effect(step), pawl.receive('go'))
  assert.deepEqual(await upgraded(billing('bill'), billing('invoice')), ['parked', 'bill'])
})

test('a changed subject differs without versions', async () => {
  const paying = cents => async () => {
    await (await pawl.ask('approval', `Pay ${cents}?`)).wait()
    await pawl.receive('go')
    await effect(`pay ${cents}`)
  }
  assert.deepEqual(await upgraded(paying(120), paying(1200), { events: { approval: true }, versions: [] }), ['parked'])
})

const claim = { claim: { cents: 5, webhook: 'v3' } }
const payingOut = (schema, receive = (name, options) => pawl.receive(name, options)) => async () => {
  const { cents, amount } = await receive('claim', { schema })
  await pawl.receive('go')
  await effect(`pay ${cents ?? amount}`)
}
const inBatch = async (name, options) => (await pawl.receiveBatch(name, { most: 1, ...options }))[0]
const cents = z.object({ cents: z.number() })

for (const [change, next, want, receive] of [
  ['no change', cents, ['done', 'pay 5']],
  ['an added member with a default', cents.extend({ fee: z.number().default(1) }), ['done', 'pay 5']],
  ['an added member without a default', cents.extend({ fee: z.number() }), ['parked']],
  ['a dropped member', z.object({}), ['parked']],
  ['a renamed member', z.object({ amount: z.number().default(0) }), ['parked']],
  ['a renamed member in a batch', z.object({ amount: z.number().default(0) }), ['parked'], inBatch],
]) {
  test(`a received event after ${change}`, async () => {
    assert.deepEqual(await upgraded(payingOut(cents, receive), payingOut(next, receive), { events: claim }), want)
  })
}

test('an undo that would lose a member waits for a release that fits', async () => {
  const refunding = schema => pawl.undoFunction('refund', ({ cents = 100 }) => effects.push(`refund ${cents}`), schema)
  const [older, newer] = [z.object({ order: z.string() }), z.object({ order: z.string(), cents: z.number() })].map(refunding)
  const code = async () => {
    await effect('charge', { order: 'a', cents: 5 }, pawl.undo(newer))
    await pawl.receive('go')
  }
  let order = await deploy('v2', code, {}, newer)
  await pawl.start(order.ref('1'))
  await settled(order, ['waiting'])
  order = await deploy('v1', code, {}, older)
  await pawl.cancel(order.ref('1'))
  await assert.rejects(order.waitUndos('1'), /lacks input\.cents/)
  order = await deploy('v3', code, {}, newer)
  while (effects.length < 2) await pause(10)
  assert.deepEqual(effects, ['charge', 'refund 5'])
})

test('a redo goes back over a declared tell and offer, and sends neither again', async () => {
  class Mailer extends pawl.Actor {
    send(text) {
      effects.push(text)
    }
  }
  const code = async () => {
    await effect('look', 1, pawl.readStep)
    pawl.tell(pawl.keepStep, Mailer.ref('m').send, 'mail')
    await pawl.offer(Mailer.ref('m'), 'note', 1, { declared: pawl.keepStep })
    await pawl.receive('go')
  }
  const order = await deploy('v1', code, undefined, Mailer)
  await pawl.start(order.ref('1'))
  while (!effects.includes('mail') || (await order.runs({ at: 'go' })).length === 0) await pause(10)
  await promisify(execFile)(process.env.PAWL_BIN, ['runs', 'redo', 'order/1', '--from', 'look', '--yes', '--engine', dir])
  await pawl.offer(order.ref('1'), 'go', true)
  assert.equal((await settled(order)).status, 'done')
  assert.deepEqual(effects, ['look', 'mail', 'look'])
})

test('only notDone repeats an action that is at most once', async () => {
  const { status } = await outcome(() => pawl.act('post', failing(pawl.notDone(answering(429)), pawl.retry('lost')), pawl.backoff({ first: '1ms', timeout: '1m' }), pawl.atMostOnce))
  assert.deepEqual([status, effects], ['parked', ['try', 'try']])
})
