// The snippet of a fake whose requests take time.

import assert from 'node:assert/strict'
import { actOn, Failure, now, start, undo, undoFunction, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import './partners.js'

// snippet: slow-request
const landings = new Map<string, number>() // when each charge takes effect, by idempotency key

async function charge(_card: string, key: string): Promise<void> {
  landings.set(key, +now() + 1000)
  await advance('1s')
}

const refund = undoFunction('slow-refund', async (_card: string, key) => {
  if ((landings.get(key) ?? 0) <= +now()) landings.delete(key) // a refund that arrives before the charge does nothing
})
// end of snippet

const soldOut = workflow('sold-out', async (card: string) => {
  await actOn('charge', charge, card, undo(refund))
  throw new Failure('sold out')
})

export async function main(): Promise<void> {
  await explore([soldOut, refund], async () => {
    landings.clear()
    await start(soldOut.ref('1'), 'visa')
    await advance('1h')
    assert.equal(landings.size, 0)
  }, { failures: 1, cancels: 1, lostAnswers: 1 })
}
