// Replays on real time: with a second release, with timers, and with queues that runs share.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, beforeEach, test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import PQueue from 'p-queue'
import * as pawl from 'pawl'
import { act, actOn, receive } from 'pawl'
import { z } from 'zod'
import { charge, Desk, desk, forgetPayments, logged, nap, paid, pay } from './flows.js'

const data = mkdtempSync(join(tmpdir(), 'pawl-'))
pawl.connect({ engine: `local:${data}?durability=process` })
after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
beforeEach(forgetPayments)
await pawl.serve(Desk)

/** By the name of a run, the function that is called when an attempt ends. */
const onEnd = new Map()
pawl.around(({ kind, actor }, next) => (kind === 'method' ? next().finally(onEnd.get(actor)) : next()))

let workflows = 0

async function serve(code, options, suspendAfter = '0') {
  process.env.PAWL_SUSPEND_AFTER = suspendAfter
  const flow = pawl.workflow(`flow${++workflows}`, code, options)
  await pawl.serve(flow)
  return flow
}

/** Starts a run, and returns when the run has gone to disk. The result wakes the run from receive('go'). */
async function suspended(flow, id = 'a', input = {}) {
  const ended = new Promise(resolve => onEnd.set(`${flow.name}/${id}`, resolve))
  const run = await pawl.start(flow.ref(id), input)
  await ended
  return () => pawl.offer(flow.ref(id), 'go', 0).then(() => run.result())
}

/** Runs code(false) until the run is on disk, and then code(true) as the next release. */
async function upgraded(code, options) {
  let isNew = false
  const wake = await suspended(await serve(() => code(isNew), options))
  isNew = true
  return wake()
}

test('a call that a release puts before a recorded call parks the run, and is not sent', async () => {
  await assert.rejects(upgraded(async isNew => {
    if (isNew) await desk.book(2)
    await desk.book(100)
    await receive('go')
  }), { code: 'parked' })
  assert.deepEqual(paid(), [100])
})

test('steps in another order find their records, and another input parks the run', async () => {
  const loop = second => async isNew => {
    const results = []
    for (const debt of isNew ? second : [1, 2]) results.push(await charge(debt))
    await receive('go')
    return results
  }
  assert.deepEqual(await upgraded(loop([2, 1])), [2, 1])
  await assert.rejects(upgraded(loop([1, 3])), { code: 'parked' })
  assert.deepEqual(paid(), [1, 2, 1, 2])
})

test('a patch holds only for the rounds to come', async () => {
  await upgraded(async isNew => {
    for (const round of [1, 2]) {
      if (isNew && (await pawl.patched('audit'))) await charge(round)
      if (round === 1) await receive('go')
    }
  })
  assert.deepEqual(paid(), [2])
})

test('a renamed field of a recorded result parks the run', async () => {
  const quote = fields => async isNew => {
    const result = await act('quote', () => ({ amount: 500, unused: 1 }), z.object(isNew ? fields : { amount: z.number() }))
    await receive('go')
    return result
  }
  await assert.rejects(upgraded(quote({ cents: z.number() })), { code: 'parked', message: /"quote".*result\.cents/ })
  await assert.rejects(upgraded(quote({ cents: z.number().optional() })), { code: 'parked', message: /result\.amount/ })
  await assert.rejects(upgraded(quote({ cents: z.number().default(0) })), { code: 'parked', message: /result\.amount/ })
  assert.deepEqual(await upgraded(quote({ amount: z.number(), tax: z.number().default(0) })), { amount: 500, tax: 0 })
  const twice = await serve(() => act('quote', () => 5, z.number().transform(n => 100 * n)))
  await assert.rejects(twice.ref('a')(), { code: 'parked', message: /its own output/ })
})

test('an open run gets a default that a release adds to its input', async () => {
  let schema = z.object({ old: z.number().default(1) })
  const wake = await suspended(await serve(input => receive('go').then(() => input), { input: { '~standard': { validate: v => schema['~standard'].validate(v) } } }))
  schema = z.object({ old: z.number().default(2), added: z.number().default(3) })
  assert.deepEqual(await wake(), { old: 1, added: 3 })
})

test('the step beyond the limit parks the run, with safe advice', async () => {
  const flow = await serve(async () => {
    for (let step = 0; step < 10_000; step++) pawl.unschedule('none') // a step without a round trip
    await charge(1)
  })
  await assert.rejects(flow.ref('a')(), { code: 'parked', message: /patched\(\)/ })
})

test('a time-out of the language comes, and the run goes to disk after its last timer', async () => {
  const wake = await suspended(await serve(async () => {
    await charge(await Promise.race([receive('never'), delay(50, 'late')])) // pawl:ignore the timer is under test
    setTimeout(() => {}, 50) // pawl:ignore likewise
    await receive('go')
  }))
  await wake()
  assert.deepEqual(paid(), ['late'])
})

test('the task of a shared queue names its run', async t => {
  const [queue, warnings] = [new PQueue({ concurrency: 1, autoStart: false }), logged(t, 'warn')]
  queue.on('add', () => queue.size === 3 && queue.start())
  const flow = await serve(async (_, id, run) => {
    const result = await queue.add(() => actOn(run, 'charge', pay, id))
    await receive('go')
    return result
  })
  const wakes = await Promise.all([...'abc'].map(id => suspended(flow, id)))
  assert.deepEqual([await Promise.all(wakes.map(wake => wake())), paid().sort(), warnings()], [[...'abc'], [...'abc'], ''])
})

test('a run whose task does not name it is parked', async () => {
  const queue = new PQueue({ concurrency: 1, autoStart: false })
  queue.on('add', () => queue.size === 2 && queue.start())
  const flow = await serve((_, id) => queue.add(() => charge(id)).then(() => receive('go')))
  await assert.rejects(Promise.all([...'ab'].map(id => flow.ref(id)())), { code: 'parked', message: /shared queue, write actOn\(run/ })
})

test('a loop that catches the end of its attempt does not block the process', async t => {
  const errors = logged(t, 'error')
  let goOn
  const retryForever = async () => {
    for (;;) {
      try {
        await nap()
      } catch {}
    }
  }
  await suspended(await serve(() => {
    const other = new Promise(resolve => (goOn = resolve))
    return Promise.all([other.then(retryForever), receive('go')])
  }))
  goOn()
  await desk.book(1)
  assert.match(errors(), /in a loop, and is stopped/)
})

test('a run keeps its place in a shared queue during a short wait', async () => {
  const [queue, refused] = [new PQueue({ concurrency: 1 }), new Set()]
  const busyOnce = id => (refused.has(id) ? id : (refused.add(id), Promise.reject(pawl.retry('429', id === 'a' ? '1500ms' : 1))))
  const flow = await serve((_, id, run) => queue.add(() => actOn(run, 'call', busyOnce, id)), {}, '2m')
  assert.deepEqual(await Promise.all([...'abc'].map(id => flow.ref(id)())), [...'abc'])
})
