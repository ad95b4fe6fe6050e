// Limits on open runs, and schedules that do not overlap, on the real engine.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import * as pawl from 'pawl'

async function serving(t, options) {
  const dir = mkdtempSync(join(tmpdir(), 'pawl'))
  pawl.connect({ engine: `local:${dir}?durability=process` })
  t.after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))
  const effects = []
  const claim = pawl.workflow('claim', async (_, id) => {
    await pawl.act('open', () => effects.push(`open ${id}`))
    await pawl.receive('verdict')
    await pawl.act('close', () => effects.push(`close ${id}`))
  }, options)
  await pawl.serve(claim)
  return { claim, effects }
}

async function until(holds) {
  for (const deadline = Date.now() + 60_000; !(await holds()); await setTimeout(5)) assert.ok(Date.now() < deadline, String(holds))
}

test('a run waits for the place of its tenant', async t => {
  const { claim, effects } = await serving(t, { limitRuns: pawl.limit('claims', { share: 'tenant', each: 1 }) })
  const start = (tenant, id) => pawl.withLabel('tenant', tenant, () => pawl.start(claim.ref(id)))
  await start('acme', 'a1')
  await until(() => effects.includes('open a1'))
  const second = await start('acme', 'a2')
  await pawl.offer(claim.ref('a2'), 'verdict', true)
  await start('zeta', 'z1')
  await until(() => effects.includes('open z1'))
  await pawl.offer(claim.ref('a1'), 'verdict', true)
  await second.result()
  assert.deepEqual(effects, ['open a1', 'open z1', 'close a1', 'open a2', 'close a2'])
})

test('firings are skipped while a run is open', async t => {
  const { claim, effects } = await serving(t)
  await pawl.schedule('often', { every: '20ms', overlap: 'skip' }, claim.ref('s'))
  await until(async () => effects.length > 0 && (await claim.runs({ status: 'canceled' })).some(run => run.why.includes('skipped:')))
  assert.equal(effects.length, 1)
  await assert.rejects(pawl.schedule('once', { after: '1h', overlap: 'skip' }, claim.ref('s')), /a repeating schedule of a workflow/)
})

test('a backfill waits for a run at work, and refuses to repeat', async t => {
  const { effects } = await serving(t)
  const report = pawl.workflow('report', async () => {
    const day = pawl.current().due.getUTCDate()
    for (const step of ['open', 'close']) await pawl.act(step, () => setTimeout(10).then(() => effects.push(`${step} ${day}`)))
  }, { keep: '1ms' })
  await pawl.serve(report)
  const range = ['years', report.ref('s'), new Date('2020-01-01'), new Date('2021-01-01')]
  await pawl.schedule('years', '0 0 1,2 1 *', report.ref('s'))
  await pawl.backfillSchedule(...range)
  await until(() => effects.length === 4)
  assert.deepEqual(effects, ['open 1', 'close 1', 'open 2', 'close 2'])
  await assert.rejects(until(async () => (await pawl.backfillSchedule(...range)).started.length > 0), /may have run before/) // once a run is no longer kept
  assert.ok((await pawl.backfillSchedule(...range, { repeat: true })).started.length > 0)
})

test('a workflow lists schedules, and triggers one only in an action', async t => {
  const { claim } = await serving(t)
  const office = pawl.workflow('office', async () => {
    const [{ every, within, next }] = await pawl.schedules(claim)
    assert.deepEqual([every, within, next instanceof Date], [3_600_000, 90_000, true])
    await assert.rejects(pawl.triggerSchedule('s', claim.ref('a')), /in an action/)
    return await pawl.act('fire', () => pawl.triggerSchedule('s', claim.ref('a'), { key: 'k' }))
  })
  await pawl.serve(office)
  await pawl.schedule('s', { every: '1h', within: '90s' }, claim.ref('a'))
  assert.equal(await office.ref('1')(), await pawl.triggerSchedule('s', claim.ref('a'), { key: 'k' }))
  assert.equal((await claim.runs()).length, 1)
})

test('a number is no limit', () => {
  assert.throws(() => pawl.workflow('claim', () => {}, { limitRuns: 3 }), /needs a limit as its option limitRuns/)
})
