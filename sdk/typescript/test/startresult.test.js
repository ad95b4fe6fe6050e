// A wait for the result of a start gets the result of no other run.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep, start, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'

const child = workflow('child', async n => n)
const parent = workflow('parent', async position => {
  const first = await start(child.ref('c'), 0)
  await sleep('until the id is free', '8d')
  return [first, await start(child.ref('c'), 1)][position].result()
})

const waitFor = position =>
  explore([parent, child], async () => {
    const run = await start(parent.ref('a'), position)
    await advance('9d')
    assert.equal(await run.result(), position)
  }, { failures: 1 })

test('the start of the present run has its result', () => waitFor(1))

test('the start of a replaced run parks the waiting run', () => assert.rejects(waitFor(0), /a later run has its id/))
