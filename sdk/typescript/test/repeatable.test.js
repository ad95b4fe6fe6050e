// Date, Math.random, crypto.randomUUID and fetch in a workflow, on the real engine.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { Replay } from '../dist/running/replay.js'
import { library } from './library.js'

const NativeDate = Date

process.env.PAWL_SUSPEND_AFTER = '0'
const dir = mkdtempSync(join(tmpdir(), 'pawl'))
const lines = []
pawl.connect({ engine: `local:${dir}?durability=process`, logger: (_, message) => lines.push(`${Math.random()} ${message}`) })
after(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

let onEnd = () => {}
const spanIds = []
pawl.around(({ kind }, next) => {
  spanIds.push(Math.random())
  return kind === 'method' ? next().finally(() => onEnd()) : next()
})

let workflows = 0

async function started(code) {
  const flow = pawl.workflow(`flow${++workflows}`, code)
  await pawl.serve(flow)
  const ended = new Promise(resolve => (onEnd = resolve))
  const run = await pawl.start(flow.ref('a'))
  await ended
  return { flow, run }
}

/** Returns the results of code in the first attempt of a run and in a replay. */
async function twice(code) {
  const results = []
  const { flow, run } = await started(async () => {
    results.push(await code())
    await pawl.receive('go')
  })
  await pawl.offer(flow.ref('a'), 'go', 0)
  await run.result()
  assert.equal(results.length, 2)
  return results
}

test('the application gets the same values in a replay, and other values in another run', async () => {
  const values = () => [Date.now(), new Date(), Math.random(), Math.random(), crypto.randomUUID()]
  const code = async () => [...values(), await pawl.act('step', values), ...values()]
  const [first, replayed] = await twice(code)
  assert.deepEqual(replayed, first)
  assert.notEqual(first[2], first[3])
  assert.notEqual((await twice(code))[0][4], first[4])
})

const readersOfNow = ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO']

test("Temporal.Now has the run's time, in the zone of the machine or in a given one", async () => {
  const [first, replayed] = await twice(() => ({
    now: pawl.now().getTime(),
    texts: [undefined, 'Asia/Kathmandu'].map(zone => readersOfNow.map(name => String(Temporal.Now[name](zone)))),
  }))
  assert.deepEqual(replayed, first)
  const instant = Temporal.Instant.fromEpochMilliseconds(first.now)
  const times = [Temporal.Now.timeZoneId(), 'Asia/Kathmandu'].map(zone => instant.toZonedDateTimeISO(zone))
  assert.deepEqual(first.texts, times.map(time => [instant, time, time.toPlainDateTime(), time.toPlainDate(), time.toPlainTime()].map(String)))
})

test("Temporal.Now rejects a wrong zone, and has the machine's time in outside", async () => {
  const [first, replayed] = await twice(() => {
    assert.throws(() => Temporal.Now.plainDateISO('Nowhere/Land'), RangeError)
    assert.throws(() => Temporal.Now.plainDateISO(null), TypeError)
    const later = pawl.outside(() => Date.now()) + 2
    while (pawl.outside(() => Date.now()) < later);
    return pawl.outside(() => Temporal.Now.instant())
  })
  assert.ok(first.epochMilliseconds < replayed.epochMilliseconds)
})

test('libraries and hooks get the random values of the machine', async () => {
  const [first, replayed] = await twice(() => ({ ...library.span(), isDate: library.isDate(new Date()) }))
  assert.ok(first.id !== replayed.id && first.trace !== replayed.trace && first.isDate)
  assert.equal(new Set(spanIds).size, spanIds.length)
})

test('extra draws shift no other values', async () => {
  const [first, replayed] = await twice(() => {
    if (!pawl.replaying()) library.span()
    const own = Math.random()
    if (!pawl.replaying()) Math.random()
    return [own, pawl.random(), pawl.uuid(), crypto.randomUUID()]
  })
  assert.deepEqual(replayed, first)
})

test('Date stays a Date', async () => {
  const [facts] = await twice(() => {
    class Stamp extends Date {}
    return [
      new Stamp() instanceof Stamp, new Stamp().getTime() === pawl.now().getTime(), new Date() instanceof NativeDate, new NativeDate() instanceof Date,
      new Date(5).getTime() === 5, Number.isNaN(new Date(undefined).getTime()), Date.UTC(1970) === 0, Date.name === 'Date',
    ]
  })
  assert.deepEqual(facts, facts.map(() => true))
  assert.equal(Date, NativeDate)
})

test('a fake clock holds outside of workflows, and can be removed', async t => {
  t.mock.timers.enable({ apis: ['Date'], now: 7 })
  const isOfRun = () => Date.now() === pawl.now().getTime() && new Date().getTime() === Date.now()
  assert.deepEqual(await twice(isOfRun), [true, true])
  assert.deepEqual([Date.now(), new Date().getTime()], [7, 7])
  t.mock.timers.reset()
  assert.equal(Date, NativeDate)
  assert.deepEqual(await twice(isOfRun), [true, true])
})

async function whyParked(code) {
  const { flow } = await started(code)
  for (; ; await pause(10)) {
    const [{ status, why }] = await flow.runs()
    assert.notEqual(status, 'done')
    if (status === 'parked') return why
  }
}

test('fetch parks the run before it sends, unless a library calls it', async t => {
  const { mock } = t.mock.method(globalThis, 'fetch', async () => new Response())
  for (const code of [() => fetch('data:,').catch(() => {}), () => void fetch('data:,')]) {
    assert.match(await whyParked(code), /calls fetch .*repeatable\.test\.js:\d+/)
  }
  assert.equal(mock.callCount(), 0)
  await twice(() => void library.send('data:,'))
  assert.equal(mock.callCount(), 2)
})

test('the check repeats the values, and names a fetch without sending it', async t => {
  const { mock } = t.mock.method(globalThis, 'fetch', async () => new Response())
  const code = () => pawl.actOn('save', () => {}, [Date.now(), Math.random()]).then(() => pawl.receive('go'))
  const { flow } = await started(code)
  const findingsOf = async release => (await pawl.check([pawl.workflow(flow.name, release)])).filter(text => text.includes(flow.name)).join()
  assert.equal(await findingsOf(code), '')
  assert.match(await findingsOf(() => fetch('data:,').then(code)), /calls fetch/)
  assert.equal(mock.callCount(), 0)
})

test('a timer parks the run, unless a comment allows it', async () => {
  assert.match(await whyParked(() => pause(1)), /starts a timer .*repeatable\.test\.js:\d+/)
  const [first, replayed] = await twice(() => pause(1).then(() => Math.random())) // pawl:ignore only the values matter
  assert.equal(replayed, first)
})

test('an open run passes the timer that it has passed before', async () => {
  let wait = () => {}
  const { flow, run } = await started(async () => {
    await wait()
    await pawl.act('first', () => {})
    return pawl.receive('go')
  })
  wait = () => pause(1)
  await pawl.offer(flow.ref('a'), 'go', 'on')
  assert.equal(await run.result(), 'on')
})

test('a request parks the run before it is sent, unless it is in an action', async t => {
  let requests = 0
  const web = createServer((_, response) => response.end(String(++requests))).listen(0, '127.0.0.1')
  t.after(() => web.close().closeAllConnections())
  await once(web, 'listening')
  const url = `http://127.0.0.1:${web.address().port}`
  for (const send of [library.post, library.send, get]) {
    assert.match(await whyParked(async () => void (await send(url))), /uses the network .*repeatable\.test\.js:\d+/)
  }
  await twice(() => pawl.act('post', async () => (await library.send(url)).text()))
  assert.equal(requests, 1)
})

test('a logger that sends its lines does not stop the run', async t => {
  const { mock } = t.mock.method(globalThis, 'fetch', async () => new Response())
  await twice(() => library.log('data:,'))
  assert.equal(mock.callCount(), 2)
})

test('a loop that waits for the clock throws', () => {
  const replay = new Replay({ seed: '', now: 5 })
  assert.throws(() => {
    while (replay.readClock() < 6);
  }, /clock moves only with its steps/)
})
