// Work that code returns instead of doing it does not count as done.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { act, backoff, dropUndos, retry, undoFinally, undoFunction, workflow } from 'pawl'
import { explore } from 'pawl/testing'
import { defer, Observable, Subject } from 'rxjs'
import { z } from 'zod'

const forms = {
  Observable: effect => defer(async () => effect()),
  *generator(effect) { yield effect() },
  async *'async generator'(effect) { yield effect() },
  // oxlint-disable-next-line unicorn/no-thenable
  thenable: effect => ({ then: resolve => resolve(effect()) }),
  array: effect => [forms.thenable(effect)],
}

function run(code, ...others) {
  const flow = workflow('flow', code)
  return explore([flow, ...others], () => flow.ref('a')(), { failures: 0 })
}

function undoWith(code, ...options) {
  const refund = undoFunction('refund', code, ...options)
  return run(() => act('charge', () => {}, undoFinally(refund)).then(dropUndos), refund)
}

for (const [name, form] of Object.entries(forms)) {
  test(`an undo function gets the error of its ${name}`, async () => {
    let tries = 0
    await undoWith(() => form(() => {
      if (++tries === 1) throw retry('busy')
    }))
    assert.equal(tries, 2)
  })
}

test('a time-out ends the subscription', async () => {
  let ended = false
  await undoWith(() => ended || new Observable(() => () => (ended = true)), backoff({ timeout: '200ms' }))
  assert.ok(ended)
})

test('the late end of the promises of an array counts', async () => {
  let begun = 0
  let ended = 0
  const job = () => setTimeout(++begun === 1 ? 400 : 0).then(() => ended++)
  await undoWith(() => [job()], backoff({ timeout: '200ms' }))
  assert.deepEqual([begun, ended], [1, 1])
})

test('a Subject is no work', async () => {
  const events = new Subject()
  await undoWith(() => events)
  assert.equal(events.observed, false)
})

test('an action and a workflow cannot return work', async () => {
  await assert.rejects(run(() => act('charge', () => forms.Observable(assert.fail))), /lastValueFrom/)
  await assert.rejects(run(() => act('charge', () => forms.Observable(assert.fail), z.object({ id: z.string().optional() }))), /lastValueFrom/)
  await assert.rejects(run(() => act('charge', () => forms.generator(assert.fail))), /is a generator/)
  await assert.rejects(run(() => forms['async generator'](assert.fail)), /is a generator/)
})
