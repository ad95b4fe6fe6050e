// An action's function may have an optional parameter where Pawl passes the key.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

async function warningsOf(t, step) {
  const { mock } = t.mock.method(console, 'warn', () => {})
  const flow = pawl.workflow('flow', step)
  await explore([flow], () => flow.ref('a')(), { failures: 0 })
  mock.restore()
  return mock.calls.map(call => call.arguments[0])
}

test('a parameter with a default that gets the key is named', async t => {
  async function embed(text, model = 'small') { return [text, model] }
  const steps = [() => pawl.actOn('embed', embed, 'a'), () => pawl.actOn('split', ({ text }, model = 'small') => [text, model], {}), () => pawl.act('list', (model = 'small') => model)]
  for (const step of steps) assert.match((await warningsOf(t, step)).join(), /gets its idempotency key as the parameter model.*keys\.test\.js:\d+/)
})

test('a parameter that is meant for the key is not named', async t => {
  const codes = [text => [text].map((letter, index = 0) => letter + index), (text, model) => [text, model], (text, idempotencyKey = '') => [text, idempotencyKey], (text, k = '') => [text, k]]
  for (const code of codes) assert.deepEqual(await warningsOf(t, () => pawl.actOn('embed', code, 'a')), [])
})
