// Explores workflows, with a suspension at every wait and a death at every point.

import assert from 'node:assert/strict'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

/** The payments of a bank that honours idempotency keys. */
const payments = new Map()
export const pay = (debt, key) => (payments.set(key, debt), debt)
export const forgetPayments = () => payments.clear()
export const paid = () => [...payments.values()]
export const charge = (debt, ...options) => pawl.actOn('charge', pay, debt, ...options)
export const nap = (days = 1) => pawl.sleep('nap', `${days}d`)

export class Desk extends pawl.Actor {
  book(debt) {
    return pawl.actOn(this, 'book', pay, debt)
  }
}
export const desk = Desk.ref('d')

/** The scenario gets the started run, and the workflow. */
export function play(code, scenario, { failures = 1, given = () => 0, ...options } = {}) {
  const flow = pawl.workflow('flow', code, options)
  return explore([flow, Desk], async () => {
    forgetPayments()
    await scenario(await pawl.start(flow.ref('a'), given()), flow)
  }, { failures })
}

export const gives = want => async run => assert.deepEqual(await run.result(), want)

/** Returns a function that returns all that was logged at a level since. */
export function logged(t, level) {
  const { mock } = t.mock.method(console, level, () => {})
  return () => mock.calls.map(call => call.arguments.join(' ')).join('\n')
}
