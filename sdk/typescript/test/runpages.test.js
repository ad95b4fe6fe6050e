// Pages of runs on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { z } from 'zod'

class EmptyBasket extends pawl.Failure {}

const buy = pawl.workflow('buy', ({ items }) => {
  if (!items) throw new EmptyBasket('nothing to buy')
  return BigInt(2 * items)
})
const total = pawl.workflow('total', async () => (await buy.page({ values: true })).runs.reduce((sum, run) => sum + (run.result ?? 0n), 0n))

test('pages of runs', async t => {
  const dir = mkdtempSync(join(tmpdir(), 'pawl'))
  pawl.connect({ engine: `local:${dir}` })
  t.after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))
  await pawl.serve(buy, total)
  const [day, labels] = [new Date(0), { customer: 'ann' }]
  const start = items => pawl.withLabel('customer', 'ann', () => buy.ref(`${items}`)({ items, day }))
  await assert.rejects(start(0), EmptyBasket)
  await start(1)
  await start(2)

  const first = await buy.page({ labels, limit: 2, values: true, cursor: null })
  assert.deepEqual(first.runs.map(r => [r.input, r.result]), [[{ items: 2, day }, 4n], [{ items: 1, day }, 2n]])
  const { runs, next } = await buy.page({ labels, limit: 2, values: true, cursor: first.next })
  assert.deepEqual([runs.map(r => [r.error instanceof EmptyBasket, r.labels]), next], [[[true, labels]], undefined])
  assert.deepEqual((await buy.page()).runs, await buy.runs())
  assert.equal(await total.ref('a')(), 6n)

  const changed = pawl.workflow('buy', () => {}, { input: z.object({ items: z.number().max(1) }) })
  const [refused, parsed] = (await changed.page({ values: true })).runs
  assert.deepEqual([refused.input, refused.result, parsed.input, parsed.unreadable], [undefined, 4n, { items: 1 }, undefined])
  assert.match(refused.unreadable, /input\.items/)

  assert.equal((await buy.runs({ since: day, by: 'ended' })).length, 3)
  assert.deepEqual((await buy.page({ until: day, by: 'created' })).runs, [])
  await assert.rejects(buy.page({ cursor: 'next' }), /the cursor "next"/)
  await assert.rejects(buy.page({ since: new Date(1e15) }), { code: 'bad_payload' })
  assert.throws(() => buy.page({ since: new Date('yesterday') }), /valid Date/)
})
