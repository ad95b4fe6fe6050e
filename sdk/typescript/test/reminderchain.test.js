// A fixed release resumes a chain of reminders, on the real engine.

import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'

const outside = new EventEmitter()
let hasBug = true

class Meter extends pawl.Actor {
  ticks = 0

  async tick() {
    if (hasBug) {
      outside.emit('bug')
      throw new TypeError('a typo')
    }
    if (++this.ticks < 3) await pawl.schedule('tick', { after: '1ms' }, Meter.ref('m').tick)
    else outside.emit('third')
  }

  count() {
    return this.ticks
  }
}

test('a fixed release resumes a chain of reminders that an exception has ended', { timeout: 120_000 }, async t => {
  const data = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
  const [bug, third] = [once(outside, 'bug'), once(outside, 'third')]
  pawl.connect({ engine: `local:${data}?durability=process`, version: 'v1' })
  await pawl.serve(Meter)
  await pawl.schedule('tick', { after: '1ms' }, Meter.ref('m').tick)
  await bug
  assert.equal(await Meter.ref('m').count(), 0) // it runs after the failure is recorded
  await pawl.close()

  hasBug = false
  pawl.connect({ engine: `local:${data}?durability=process`, version: 'v2' })
  await pawl.serve(Meter)
  await third
  assert.equal(await Meter.ref('m').count(), 3)
})
