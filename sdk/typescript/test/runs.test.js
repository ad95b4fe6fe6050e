// Labels, lists of runs and steps on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import * as pawl from 'pawl'

const order = pawl.workflow('order', async customer => {
  pawl.setLabel('customer', customer)
  await pawl.actOn('charge', cents => cents + 1, 5)
  await pawl.receive('packed')
  return pawl.act('ship', () => 'parcel')
})

const audit = pawl.workflow('audit', id => pawl.act('look', async () => [(await order.runs({ id }))[0].labels, (await order.steps(id))[0].name]))

test('a progress page', async t => {
  const dir = mkdtempSync(join(tmpdir(), 'pawl'))
  pawl.connect({ engine: `local:${dir}` })
  t.after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))
  await pawl.serve(order, audit)
  const first = await pawl.start(order.ref('1'), 'ann')
  await pawl.start(order.ref('2'), 'bo')
  while ((await order.runs({ at: 'packed' })).length < 2) await setTimeout(10)
  const found = await order.runs({ labels: { customer: 'ann' }, status: ['running', 'waiting'] })
  assert.deepEqual(found.map(r => [r.id, r.labels, r.at, r.created instanceof Date]), [['1', { customer: 'ann' }, ['packed'], true]])
  assert.deepEqual((await order.runs({ id: '2' })).map(r => r.labels), [{ customer: 'bo' }])
  assert.deepEqual(await order.runs({ id: 'never' }), [])
  assert.throws(() => order.runs({ id: undefined }), /the id of a run/)
  assert.deepEqual(await (await pawl.start(audit.ref('a'), '1')).result(), [{ customer: 'ann' }, 'charge'])
  const [charge, packed] = await order.steps('1')
  assert.deepEqual([charge.name, charge.input, charge.value, charge.tries], ['charge', 5, 6, 1])
  assert.deepEqual([packed.kind, packed.status, packed.began], ['question', 'waiting', charge.ended])

  await pawl.offer(order.ref('1'), 'packed', 2)
  await first.result()
  assert.deepEqual((await order.steps('1')).map(s => s.value), [6, 2, 'parcel'])

  while (!(await order.runs({ status: 'waiting' })).length) await setTimeout(10)
  const plan = await order.planRedo('2', 'charge')
  assert.deepEqual(plan.steps.map(s => [s.name, s.fate]), [['charge', 'asks'], ['packed', 'again']])
  const chosen = await order.planRedo('2', 'charge', { repeat: ['charge'] })
  assert.equal((await order.redo('2', 'charge', chosen)).steps[0].fate, 'repeat')
  await pawl.offer(order.ref('2'), 'packed', 2)
  await (await order.attach('2')).result()
  assert.deepEqual((await order.steps('2')).map(s => s.name), ['charge#2', 'packed', 'ship'])

  await assert.rejects(order.steps('never'), /no run order\/never/)
  await assert.rejects(order.runs({ label: 'ann' }), /unknown field "label"/)
  assert.throws(() => order.runs({ labels: { customer: undefined } }), /the label customer/)
  assert.throws(() => pawl.setLabel('a', 'b'), /only in a workflow/)
})
