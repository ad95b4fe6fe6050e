// A step owns the actions that it has begun. On the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setImmediate as tick } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import PQueue from 'p-queue'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const { act, undo } = pawl

class Declined extends pawl.Failure {}

/** Runs functions of the test as its methods. */
class Order extends pawl.Actor {
  run(index) {
    return scripts[index](this)
  }
  refund() {
    books.push(`refund ${this.id}`)
  }
  ping() {}
}

let books = []
const scripts = []
const dir = mkdtempSync(join(tmpdir(), 'pawl'))
const raise = e => Promise.reject(e)

/** Returns the outcome of a script, after the undos. */
async function inside(id, script) {
  const order = Order.ref(id)
  const outcome = await order.run(scripts.push(script) - 1).catch(e => e)
  await order.ping()
  return outcome
}

function gate() {
  let open
  return Object.assign(new Promise(resolve => (open = resolve)), { open })
}

/** Lets the engine take all that this process has sent. */
const roundTrip = () => pawl.outside(() => tick().then(() => Order.ref('other').ping()))

before(() => {
  pawl.connect({ engine: `local:${dir}?durability=process` })
  return pawl.serve(Order)
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('a refund follows the charge that was open when its method failed', async () => {
  books = []
  const [charging, refused] = [gate(), gate()]
  const error = await inside('all', order =>
    Promise.all([
      act(order, 'charge', async () => {
        charging.open()
        await refused.then(roundTrip).then(roundTrip)
        books.push('charge')
      }, undo(order.refund)).then(() => books.push('the code behind the charge')),
      act(order, 'reserve', () => charging.then(() => raise(new Declined()))).finally(refused.open),
    ]),
  )
  assert.deepEqual([error instanceof Declined, books], [true, ['charge', 'refund all']])
})

test('with a death at every point, no charge stays and none follows its refund', () => explore([Order], async () => {
  books = []
  const charge = () => tick().then(tick).then(() => void books.push('charge'))
  await inside('a', order => Promise.all([act(order, 'charge', charge, undo(order.refund)), act(order, 'reserve', () => raise(new Declined()))]))
  assert.match(books.join(), /^(charge,)*(refund a,?)+$/)
}, { failures: 1 }))

test('a failure stops the running tries, and what they still return is not recorded', async () => {
  books = []
  const speaking = gate()
  const reply = async () => {
    if (pawl.current().attempt > 1) return `whole after ${books}`
    speaking.open()
    await once(pawl.signal(), 'abort')
    books.push('the stop')
    return 'half'
  }
  const busy = () => pawl.current().attempt === 1 && speaking.then(() => raise(pawl.retry('busy', 0)))
  assert.deepEqual(await inside('stop', order => Promise.all([act(order, 'reply', reply), busy()])), ['whole after the stop', false])
})

test('any, race and a caught all end with their value, after their running tries', async () => {
  const others = {
    any: (order, slow, begun) => Promise.any([slow, act(order, 'quick', () => begun.then(() => 'first'))]),
    race: (order, slow, begun) => Promise.race([slow, begun.then(() => 'first')]),
    all: (order, slow, begun) => Promise.all([slow, act(order, 'no', () => begun.then(() => raise(new Declined())))]).catch(() => 'first'),
  }
  for (const [name, combine] of Object.entries(others)) {
    books = []
    const [begun, returned] = [gate(), gate()]
    const code = async () => {
      begun.open()
      await returned.then(roundTrip)
      books.push(`slow, aborted: ${pawl.signal().aborted}`)
    }
    const slow = order => act(order, 'slow', code, undo(order.refund)).then(() => act(order, 'next', () => void books.push('next')))
    assert.deepEqual([await inside(name, order => combine(order, slow(order), begun).finally(returned.open)), books], ['first', ['slow, aborted: false']])
  }
})

test('no further try begins after the end of the method', async () => {
  const scarce = pawl.limit('scarce', { rate: 1, per: '1h' })
  for (const end of ['late', new Declined()]) {
    books = []
    const failed = gate()
    const down = () => (books.push('try'), failed.open(), raise(pawl.retry('503', '1h')))
    const outcome = await inside('waits', async order => {
      if (end === 'late') await act(order, 'spend', () => {}, scarce)
      const timeOut = failed.then(roundTrip).then(() => (end === 'late' ? end : raise(end)))
      return Promise.race([act(order, 'down', down), act(order, 'limited', () => void books.push('limited'), scarce), timeOut])
    })
    assert.deepEqual([outcome.code ?? outcome, books], [end.code ?? end, ['try']])
  }
})

test('nor does a try for which an earlier attempt was waiting', async () => {
  let quotes = 0
  const script = scripts.push(order =>
    Promise.any([act(order, 'down', () => raise(pawl.retry('503', '1h'))), act(order, 'up', () => ++quotes)]),
  ) - 1
  await explore([Order], async () => {
    const began = pawl.now()
    await Order.ref('a').run(script)
    assert.ok(pawl.now() - began < 60_000)
  }, { failures: 1 })
  assert.ok(quotes > 3)
})

test('the actions of forEach run, and their errors fail the method and not the process', () => {
  const program = `import { act, Actor, close, Failure, serve } from 'pawl'
    const scripts = {
      runs: (each, name) => act(each, name, () => console.log(name)),
      fails: (each, name) => act(each, name, () => { throw new Failure('refused') }),
      chains: (each, name) => act(each, name, () => {}).then(() => act(each, name + 2, () => console.log('second'))),
    }
    class Each extends Actor {
      async run(how) { ['a'].forEach(async name => { await scripts[how](this, name) }) }
    }
    await serve(Each)
    for (const how in scripts) console.log(await Each.ref('a').run(how).then(() => 'done', e => e.message))
    await close()`
  const options = { input: program, encoding: 'utf8', cwd: fileURLToPath(new URL('..', import.meta.url)), env: { ...process.env, PAWL_ENGINE: join(dir, 'each') } }
  const { stdout, stderr, status } = spawnSync(process.execPath, ['--input-type=module'], options)
  assert.equal(status, 0, stderr)
  assert.match(stdout, /^a\ndone\nrefused\nEach.run has returned before an attempt of the action "a2"/)
})

/** Two orders charge through one queue, which starts the task of the second in the context of the first. The first then fails. */
async function behindQueue(charge) {
  books = []
  const [queue, first, queued, charged] = [new PQueue({ concurrency: 1 }), gate(), gate(), gate()]
  const failing = inside('first', async order => {
    await queue.add(() => act(order, 'mine', () => (first.open(), queued), undo(order.refund)))
    await charged
    throw new Declined()
  })
  await first
  const outcome = await inside('second', order => {
    const work = queue.add(charge(order, () => void books.push(`charge ${pawl.current().actor}`)))
    queued.open()
    return work.finally(charged.open)
  })
  await failing
  return outcome
}

test('an action that names its actor belongs to it behind a shared queue', async () => {
  assert.equal(await behindQueue((order, code) => () => act(order, 'charge', code, undo(order.refund))), undefined)
  assert.deepEqual(books, ['charge Order/second', 'refund first'])
})

test('a step that does not name its actor is refused behind a shared queue', async t => {
  t.mock.method(console, 'error', () => {})
  for (const [charge, says] of [
    [(order, code) => () => act('charge', code, undo(order.refund)), /pass this first/],
    [order => () => pawl.once('charge', Order.ref('bank').ping, undefined, undo(pawl.self(order).refund)), /an undo of another actor/],
    [(order, _, back = undo(order.refund)) => () => pawl.once('charge', Order.ref('bank').ping, undefined, back), /an undo of another actor/],
  ]) {
    assert.match((await behindQueue(charge)).message, says)
    assert.deepEqual(books, ['refund first'])
  }
})

test('code that a failed method has left behind does not act for the next one', async t => {
  t.mock.method(console, 'error', () => {})
  const next = gate()
  let late
  await inside('late', order => {
    late = next.then(() => act(order, 'charge', () => 1)).catch(e => e.code)
    throw new Declined()
  })
  assert.equal(await inside('late', () => (next.open(), late)), 'ended')
})

const group = (...errors) => new AggregateError([new AggregateError(errors)])

test('a Failure, a retry and a cancel mean the same in an AggregateError', async () => {
  books = []
  const refused = await inside('group', order => act(order, 'charge', () => raise(group(new Declined(), new Declined())), undo(order.refund)))
  assert.deepEqual([refused instanceof Declined, books], [true, []])
  assert.ok((await inside('group', order => Promise.any(['a', 'b'].map(name => act(order, name, () => raise(new Declined())))))) instanceof Declined)
  assert.equal(await inside('group', () => pawl.current().attempt > 1 || raise(group(new Declined(), pawl.retry('busy', 0)))), true)
  for (const error of [pawl.retry('busy', 0), Object.assign(new Error('reset'), { code: 'ECONNRESET' }), new RangeError()]) {
    let tries = 0
    const policy = pawl.backoff({ first: 1, on: e => e instanceof RangeError })
    assert.equal(await inside('group', order => act(order, 'a', () => (++tries > 1 ? tries : raise(group(error))), policy)), 2)
  }
  const begun = gate()
  const wait = () => (begun.open(), once(pawl.signal(), 'abort').then(() => raise(new Error('aborted'))))
  const started = await pawl.start(Order.ref('group').run, scripts.push(order => Promise.any([act(order, 'a', wait), raise(new Error('a bug'))])) - 1)
  await begun.then(() => started.cancel())
  await assert.rejects(started.result(), { code: 'canceled' })
})

test('a misuse is logged, even if the method swallows its error', async t => {
  const logged = t.mock.method(console, 'error', () => {})
  await inside('swallow', async order => {
    await act(order, 'model', () => 1)
    await act(order, 'model', () => 1).catch(() => {})
  })
  const nesting = order => act(order, 'model', async () => act(order, 'tool', () => 1)).catch(() => {})
  await assert.rejects(Order.ref('nesting').run(scripts.push(nesting) - 1), { code: 'parked' })
  assert.match(logged.mock.calls.map(call => call.arguments).join('\n'), /the action "model" twice.*\n.*act is used inside the action "model"/)
})

test('later needs a time', async t => {
  t.mock.method(console, 'error', () => {})
  assert.match((await inside('later', order => pawl.later(undefined, order.ping))).message, /later needs a delay/)
})
