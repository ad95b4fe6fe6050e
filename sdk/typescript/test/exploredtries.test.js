// The tries of actions in the test kit: their waits, their inputs, and deaths.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

pawl.defaultPolicy(pawl.backoff({ timeout: '1m' }))

class Declined extends pawl.Failure {}

/** Runs a workflow once, until its undos have ended. */
function play(code, ...undos) {
  const flow = pawl.workflow('flow', code)
  return explore([flow, ...undos], () => pawl.start(flow.ref('a')).then(() => flow.waitUndos('a')), { failures: 0 })
}

const busy = seconds => new Error('busy', { cause: new Response(null, { status: 429, headers: { 'Retry-After': seconds } }) })

const waits = [
  ['a short Retry-After', busy(1), 30, 60],
  ['a long Retry-After', busy(600), 600, 600],
  ['notDone with a short Retry-After', pawl.notDone(busy(1)), 30, 60],
  ['notDone with a long Retry-After', pawl.notDone(busy(600)), 600, 600],
  ['notDone with a short wait', pawl.notDone('busy', '1s'), 30, 60],
  ['notDone with a long wait', pawl.notDone(busy(1), '10m'), 600, 600],
  ['retry with a short wait', pawl.retry('pending', '1s'), 1, 1],
]

for (const [name, error, least, most] of waits) {
  test(`a backoff of a minute waits ${least} to ${most} s after ${name}`, async () => {
    const times = []
    await play(() => pawl.act('mail', () => times.push(pawl.now()) === 1 && Promise.reject(error), pawl.backoff({ first: '1m', attempts: 8 })))
    const waited = Math.round((times[1] - times[0]) / 1000)
    assert.ok(waited >= least && waited <= most, `${waited} s`)
  })
}

test('outside of an action, notDone is a retry', async () => {
  class Job extends pawl.Actor {
    work() {
      if (pawl.current().attempt === 1) throw pawl.notDone('busy')
    }
  }
  await explore([Job], () => Job.ref('a').work(), { failures: 0 })
})

test('each try gets all kinds of data as they were at the call, and shares a hidden client', async () => {
  const [client, seen] = [{}, []]
  const make = () => {
    const line = { cents: 1 }
    const binary = { buffer: Buffer.from('a'), bytes: Uint8Array.of(1), raw: new ArrayBuffer(1) }
    const data = { ...JSON.parse('{"__proto__":[1]}'), ...binary, line, at: new Date(0), map: new Map([['a', line]]), set: new Set([[1]]), bare: Object.create(null) }
    return Object.defineProperty(data, 'client', { value: client })
  }
  const spoil = v => [v.line.cents++, v.at.setTime(5), v.map.clear(), v.set.forEach(item => item.pop()), v.buffer[0]++, v.bytes[0]++, new Uint8Array(v.raw)[0]++, (v.bare.x = 1)]
  const oneTry = input => {
    assert.deepEqual(input, make())
    seen.push(input.client === client && input.map.get('a') === input.line)
    spoil(input)
    if (seen.length === 1) throw pawl.retry('again')
  }
  await play(async () => {
    const input = make()
    await Promise.all([pawl.actOn('use', oneTry, input), spoil(input)])
  })
  assert.deepEqual(seen, [true, true])
})

test('each try of an undo function gets its own input and result', async () => {
  const seen = []
  const refund = pawl.undoFunction('refund', (input, _, result) => seen.push([input.pop(), result.pop()]) === 1 && Promise.reject(pawl.retry('again')))
  await play(() => pawl.actOn('charge', () => ['ch_1'], [970], pawl.undo(refund)).then(() => Promise.reject(new Declined())), refund)
  assert.deepEqual(seen, [[970, 'ch_1'], [970, 'ch_1']])
})

test('no death, cancel or lost answer doubles a post', async () => {
  let posts
  const results = new Set()
  const post = () => pause(1).then(() => ++posts)
  const flow = pawl.workflow('flow', () => pawl.act('post', post, pawl.atMostOnce).catch(e => (e.code === 'canceled' ? Promise.reject(e) : 'unconfirmed')))
  await explore([flow], async () => {
    posts = 0
    results.add(await (await pawl.start(flow.ref('a'))).result().catch(e => e.code))
    assert.ok(posts <= 1)
  }, { failures: 1, cancels: 1, lostAnswers: 1 })
  assert.deepEqual(results, new Set([1, 'unconfirmed', 'canceled']))
})

test('the action of a dead process is told to stop', async () => {
  const open = new Set()
  const upload = async () => {
    const stop = pawl.signal()
    open.add(stop)
    await Promise.race([pawl.commitProgress(1), once(stop, 'abort')])
    open.delete(stop)
  }
  const flow = pawl.workflow('flow', () => pawl.act('upload', upload))
  await explore([flow], () => flow.ref('a')(), { failures: 1 })
  assert.equal(open.size, 0)
})
