// Charges and refunds on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

class Declined extends pawl.Failure {}

const scripts = []

class Order extends pawl.Actor {
  refunds = 0
  run(index) {
    return scripts[index](code => pawl.act(this, 'charge', code, pawl.undo(this.refund)))
  }
  refund() {
    this.refunds++
  }
  count() {
    return this.refunds
  }
}

/** Returns the error of a script, and the number of refunds after it. */
async function fails(script) {
  const actor = Order.ref(String(scripts.push(script)))
  const error = await actor.run(scripts.length - 1).then(assert.fail, e => e)
  return { error, refunds: await actor.count() }
}

const raise = e => {
  throw e
}
const dir = mkdtempSync(join(tmpdir(), 'pawl'))

before(() => {
  pawl.connect({ engine: `local:${dir}?durability=process` })
  return pawl.serve(Order)
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('a refusal after a try without an answer keeps the undo and the key', async () => {
  const keys = []
  const { error, refunds } = await fails(charge =>
    charge(key => raise(keys.push(key) === 1 ? pawl.retry('time-out', 0) : new Declined())).catch(e =>
      raise(keys.length === 2 && pawl.outcomeUnknown(e) ? pawl.retry(e, 0) : e),
    ),
  )
  assert.deepEqual([error instanceof Declined, pawl.outcomeUnknown(error), keys.length, new Set(keys).size, refunds], [false, true, 3, 1, 1])
})

test('the refusal of a first try is certain', async () => {
  const { error, refunds } = await fails(charge => charge(() => raise(new Declined())))
  assert.deepEqual([pawl.outcomeUnknown(error), refunds], [false, 0])
})

test('an error of 40 MiB is shortened', async () => {
  const huge = 'x'.repeat(40 << 20)
  for (const [thrown, want] of [[new Error(huge), 0], [Object.assign(new Declined(huge), { huge }), 1]]) {
    const { error, refunds } = await fails(charge => charge(() => 1).then(() => raise(thrown)))
    assert.deepEqual([/xxx/.test(error.message), refunds], [true, want])
  }
})

test('a result that is not data parks the invocation, also if the error is caught', async () => {
  const { error, refunds } = await fails(charge => charge(() => () => 1).catch(() => raise(new Declined())))
  assert.deepEqual([error.code, refunds], ['parked', 0])
})

test('an unexpected exception parks the invocation, and refunds nothing', async () => {
  const { error, refunds } = await fails(charge => charge(() => 1).then(() => raise(new TypeError('a bug'))))
  assert.deepEqual([error.code, refunds], ['parked', 0])
})
