// A roll-back over a field and a step, which an operator accepts once.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { z } from 'zod'

const [dir, effects] = [mkdtempSync(join(tmpdir(), 'pawl')), []]
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

let order

async function deploy(version) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version })
  const schema = z.object({ cents: z.number(), ...(version === 'v2' && { tax: z.number() }) })
  order = pawl.workflow('order', async price => {
    await pawl.act('quote', () => price, schema)
    if (version === 'v2') await pawl.act('audit', () => effects.push('audit'))
    await pawl.receive('priced', { schema })
    await pawl.receive('go')
    await pawl.receive('packed')
    await pawl.act('ship', () => effects.push('ship'))
  }, { input: schema })
  await pawl.serve(order)
}

/** Returns the status of the run, once the run waits for an event or cannot continue. */
async function statusAt(event) {
  for (; ; await pause(10)) {
    const [{ status, at }] = await order.runs()
    if (['done', 'failed', 'parked'].includes(status) || (status === 'waiting' && at.includes(event))) return status
  }
}

test('a field and a step are accepted once', async () => {
  await deploy('v1')
  await deploy('v2')
  const { id } = await pawl.start(order.ref('1'), { cents: 5, tax: 1 })
  await pawl.offer(order.ref('1'), 'priced', { cents: 5, tax: 1 })
  await statusAt('go')
  await deploy('v1')
  await pawl.offer(order.ref('1'), 'go', true)
  assert.equal(await statusAt('packed'), 'parked')
  const accept = (...flags) => spawnSync(process.env.PAWL_BIN, ['invocations', 'resume', id, '--accept', 'recorded', '--engine', dir, ...flags]).output.join('')
  assert.match(accept('--dry-run'), /@input has changed: its type lacks.*audit has happened.*tax does not match.*priced has a different input/s)
  accept()
  assert.equal(await statusAt('packed'), 'waiting')
  await deploy('v1')
  await pawl.offer(order.ref('1'), 'packed', true)
  assert.deepEqual([await statusAt(), ...effects], ['done', 'audit', 'ship'])
})
