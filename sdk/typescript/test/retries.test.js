// Time-outs and rests of methods on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const tries = new Map()
const count = key => tries.set(key, (tries.get(key) ?? 0) + 1).get(key)

function charge(key) {
  if (count(key) < 3) throw pawl.retry('503', '1m')
}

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
    await pawl.act(this, 'charge', charge)
    return `paid ${this.paid} in attempt ${pawl.current().attempt}`
  }
  async payInTime() {
    await Promise.race([pawl.act(this, 'charge', charge), new Promise(() => {})])
    return pawl.current().attempt
  }
}

test('a method that hangs times out', async t => {
  const data = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
  pawl.connect({ engine: `local:${data}?durability=process` })
  await pawl.serve(Payer)
  await assert.rejects(Payer.ref('a').hang(), { code: 'expired' })
  assert.equal(tries.get('hang'), 2)
})

test('a method rests without effects, unless it has a timer', () =>
  explore([Payer], async () => {
    assert.equal(await Payer.ref('a').pay(), 'paid 1 in attempt 3')
    assert.equal(await Payer.ref('a').payInTime(), 1)
  }, { failures: 0, rests: true }))
