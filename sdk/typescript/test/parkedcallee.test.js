// A run stops and continues with its parked callee.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'

pawl.defaultPolicy(pawl.backoff({ attempts: 1 }))

const effects = []
let isUp = false

class Warehouse extends pawl.Actor {
  async ship() {
    await pawl.act(this, 'postage', () => effects.push('postage'))
    await pawl.act(this, 'ship', () => (isUp ? effects.push('ship') : Promise.reject(new Error('503'))))
  }
}

class Desk extends pawl.Actor {
  send() { return pawl.once('ship', Warehouse.ref('w').ship) }
  refund() { effects.push('refund') }
}

const order = pawl.workflow('order', async () => {
  await pawl.act('charge', () => effects.push('charge'), pawl.undo(Desk.ref('d').refund))
  await Desk.ref('d').send()
})

test('through a method', async t => {
  const dir = mkdtempSync(join(tmpdir(), 'pawl'))
  pawl.connect({ engine: `local:${dir}` })
  t.after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))
  await pawl.serve(order, Desk, Warehouse)
  await assert.rejects((await pawl.start(order.ref('a'))).result(), { code: 'parked' })
  isUp = true
  assert.equal((await order.redo('a')).steps[0].below[0].fate, 'goes_on')
  await (await order.attach('a')).result()
  assert.deepEqual(effects, ['charge', 'postage', 'ship'])
})
