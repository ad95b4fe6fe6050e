// The code of a workflow can tell a refusal from a bug, and can read the error of a library.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, backoff, Failure, isRefusal, receive, retry } from 'pawl'
import { advance } from 'pawl/testing'
import { charge, logged, nap, paid, pay, play } from './flows.js'

class Declined extends Failure {}

class LibraryError extends Error {
  code = 'Declined'
}

const firstCards = {
  refusal: [() => Promise.reject(new Declined('no funds')), ['second']],
  bug: [key => pay('first', key).receipt.id, ['first']],
  library: [key => (pay('first', key), Promise.reject(new LibraryError('bad answer'))), ['first']],
  outage: [key => (pay('first', key), Promise.reject(retry('503'))), ['first']],
}

for (const [name, [firstCard, want]] of Object.entries(firstCards)) {
  test(`only a refusal leads to the second card: ${name}`, async t => {
    logged(t, 'warn')
    await play(async () => {
      const e = await act('first', firstCard, backoff({ attempts: 1 })).catch(thrown => thrown)
      if (isRefusal(e)) await charge('second')
      await nap()
    }, async run => {
      await run.result()
      assert.deepEqual(paid(), want)
    }, { failures: 0 })
  })
}

test('an error of Pawl is no refusal', () => play(
  () => receive('paid', { within: '1d' }).catch(isRefusal),
  async run => assert.equal(await run.result(), false),
  { failures: 0 },
))

test('an error whose class is not listed keeps its code and its cause', async t => {
  logged(t, 'warn')
  const errors = [[new LibraryError('no', { cause: new RangeError('limit') }), 'Declined', 'limit'], [new DOMException('no', 'DataCloneError'), 25]]
  for (const [error, code, cause] of errors) {
    const seen = []
    await play(async () => {
      const e = await act('card', () => Promise.reject(error)).catch(thrown => thrown)
      seen.push([e.code, e.cause?.message, e instanceof Declined])
      await nap()
    }, run => run.result(), { failures: 0 })
    assert.ok(seen.length > 1)
    for (const one of seen) assert.deepEqual(one, [code, cause, false])
  }
})

test('the code of a library does not make its error a decision of the run', t => {
  logged(t, 'warn')
  return assert.rejects(play(() => act('card', () => Promise.reject(new LibraryError('no'))), () => advance(), { failures: 0 }), /is parked/)
})
