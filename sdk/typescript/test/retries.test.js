// Time-outs and rests of methods on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

const tries = new Map()
const count = key => tries.set(key, (tries.get(key) ?? 0) + 1).get(key)
const data = mkdtempSync(join(tmpdir(), 'pawl-'))

class Payer extends pawl.Actor {
  static retried = { hang: pawl.backoff({ attempts: 2, first: '1ms', timeout: '50ms' }) }
  paid = 0

  async hang() {
    count('hang')
    await once(pawl.signal(), 'abort')
    return 'late'
  }
  async pay() {
    this.paid++
    await pawl.act('charge', key => {
      if (count(key) === 1) throw pawl.retry('503', '4s')
    })
    return `paid ${this.paid} in attempt ${pawl.current().attempt}`
  }
}

before(() => {
  pawl.connect({ engine: `local:${data}?durability=process` })
  return pawl.serve(Payer)
})
after(() => pawl.close().then(() => rmSync(data, { recursive: true })))

test('a method that hangs times out', async () => {
  await assert.rejects(Payer.ref('a').hang(), { code: 'expired' })
  assert.equal(tries.get('hang'), 2)
})

test('beyond a thousand waiting actions, methods rest', async () => {
  const ends = await Promise.all(Array.from({ length: 1200 }, (_, i) => Payer.ref(String(i)).pay()))
  assert.deepEqual(new Set(tries.values()), new Set([2]))
  assert.deepEqual(new Set(ends), new Set(['paid 1 in attempt 1', 'paid 1 in attempt 2']))
})
