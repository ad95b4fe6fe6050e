// The code of a workflow can tell a refusal from a bug, and can read the error of a library.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, backoff, Failure, isRefusal, receive, retry } from 'pawl'
import { charge, nap, paid, pay, play } from './flows.js'

class Declined extends Failure {}

class LibraryError extends Error {
  code = 'Declined'
}

const firstCards = {
  refusal: [() => Promise.reject(new Declined('no funds')), ['second']],
  bug: [key => pay('first', key).receipt.id, ['first'], /will not be retried automatically/],
  library: [key => (pay('first', key), Promise.reject(new LibraryError('bad answer'))), ['first'], /will not be retried automatically/],
  outage: [key => (pay('first', key), Promise.reject(retry('503'))), ['first'], /unused_effect/],
}

for (const [name, [firstCard, want, report]] of Object.entries(firstCards)) {
  test(`only a refusal leads to the second card: ${name}`, async () => {
    const played = play(async () => {
      const e = await act('first', firstCard, backoff({ attempts: 1 })).catch(thrown => thrown)
      if (isRefusal(e)) await charge('second')
      await nap()
    }, run => run.result(), { failures: 0 })
    await (report ? assert.rejects(played, report) : played)
    assert.deepEqual(paid(), want)
  })
}

test('an error of Pawl is no refusal', () => play(
  () => receive('paid', { within: '1d' }).catch(isRefusal),
  async run => assert.equal(await run.result(), false),
  { failures: 0 },
))

test('the error of a library keeps its code and its cause, and is no Failure of that code', async () => {
  const errors = [[new LibraryError('no', { cause: new RangeError('limit') }), 'Declined', 'limit'], [new DOMException('no', 'DataCloneError'), 25]]
  for (const [error, code, cause] of errors) {
    const seen = []
    await play(async () => {
      const e = await act('card', () => Promise.reject(error)).catch(thrown => thrown)
      seen.push([e.code, e.cause?.message, e instanceof Declined])
      await nap()
    }, run => run.result(), { errors: [error.constructor], failures: 0 })
    assert.ok(seen.length > 1)
    for (const one of seen) assert.deepEqual(one, [code, cause, false])
  }
})

test('the code of a library does not make its error a decision of the run', () =>
  assert.rejects(play(() => act('card', () => Promise.reject(new LibraryError('no'))), run => run.result(), { failures: 0 }), /keeps failing/))
