// A next release is rehearsed on open runs, while the present release hosts them.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'
import { z } from 'zod'

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
let effects = 0
let asked

const release = ({ audited, most = Infinity }) => pawl.workflow('order', async item => {
  if (item === audited) await pawl.actOn('audit', () => ++effects, item)
  await Promise.all([pawl.actOn('charge', () => ++effects, Math.min(100 * item, most)), pawl.actOn('reserve', () => ++effects, item)])
  const go = await pawl.ask('go', item)
  asked()
  await go.wait()
  await pawl.actOn('ship', () => ++effects, item)
})

const [present, changed] = [release({}), release({ audited: 2, most: 250 })]

before(async () => {
  pawl.connect({ engine: `local:${dir}?durability=process` })
  await pawl.serve(present)
  for (let item = 0; item < 4; item++) await Promise.all([new Promise(resolve => (asked = resolve)), pawl.start(present.ref(`${item}`), item)])
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('check counts the runs by verdict', async () => {
  assert.deepEqual(await pawl.check([present]), [])
  assert.equal((await pawl.rehearse([changed])).summary, 'order: 2 continue; 1 would park at "charge": the code has a new step before it, or in its place; 1 would park at "charge": the input differs')
  assert.match((await pawl.check([changed])).join('\n'), /^.*order\/2: expected step "charge", got "audit".*\n.*order\/3: the action "charge" has a different input than the recorded one.*$/)
  assert.deepEqual(await pawl.check([changed], { ignore: ['order.charge'] }), [])
  assert.equal((await pawl.rehearse([present], { sample: 3 })).omitted, 1)
  assert.equal(effects, 8)
})

test('check shows no value that a schema refuses', async () => {
  const quoting = { '~standard': { version: 1, vendor: 'test', validate: value => ({ issues: [{ message: `Expected a date but received "no ${value}"` }] }) } }
  const next = pawl.workflow('order', item => pawl.actOn('charge', () => ++effects, 100 * item, quoting))
  const misfits = (await pawl.check([next])).join('\n')
  assert.match(misfits, /the action "charge" is not compatible with the code: .*Expected a date but received \.\.\./)
  assert.doesNotMatch(misfits, /no \d/)
})

test('a new step with a schema hides no later difference', async () => {
  const next = pawl.workflow('order', async item => {
    await pawl.actOn('audit', () => 'receipt', item, z.string())
    await Promise.all([pawl.actOn('charge', () => ++effects, 1), pawl.actOn('reserve', () => ++effects, item)])
  })
  assert.match((await pawl.check([next], { ignore: ['order.audit'] })).join(), /would park at "charge"/)
})

test('a saved run needs no engine', async () => {
  const file = join(dir, 'run.json')
  execFileSync(process.env.PAWL_BIN, ['--engine', dir, 'invocations', 'save', 'order/3', file], { stdio: 'pipe' })
  await pawl.close()
  assert.equal((await pawl.rehearse([present], { file })).verdicts[0].forecast, 'goes_on')
  assert.equal((await pawl.rehearse([changed], { file })).verdicts[0].step, 'charge')
  await assert.rejects(pawl.rehearse([pawl.workflow('other', () => {})], { file }), /one of the workflow "order"/)
  assert.equal(effects, 8)
})
