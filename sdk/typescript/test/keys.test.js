// An action's function may have an optional parameter where Pawl passes the key.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

function play(step) {
  const flow = pawl.workflow('flow', step)
  return explore([flow], () => flow.ref('a')(), { failures: 0 })
}

test('a parameter with a default that would get the key is refused', async () => {
  async function embed(text, model = 'small') { return [text, model] }
  const steps = [() => pawl.actOn('embed', embed, 'a'), () => pawl.actOn('split', ({ text }, model = 'small') => [text, model], {}), () => pawl.act('list', (model = 'small') => model)]
  for (const step of steps) await assert.rejects(play(step), /would get its idempotency key as the parameter model.*keys\.test\.js:\d+/)
})

test('a parameter that is meant for the key is accepted', async () => {
  const codes = [text => [text].map((letter, index = 0) => letter + index), (text, model) => [text, model], (text, idempotencyKey = '') => [text, idempotencyKey], (text, k = '') => [text, k]]
  for (const code of codes) await play(() => pawl.actOn('embed', code, 'a'))
})
