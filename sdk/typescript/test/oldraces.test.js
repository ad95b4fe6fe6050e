// A receive that has lost a race in a run that an earlier release of Pawl has begun.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
pawl.connect({ engine: `local:${dir}?durability=process`, logger: () => {} })
after(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

/** Pawl has not wrapped this function yet, so it leaves the records of Pawl 0.10. */
let race = Promise.race.bind(Promise)
const arrived = Promise.withResolvers()

async function round(name) {
  await race([pawl.receive(name), pawl.sleep('first', '1ms')])
  const next = pawl.receive(name, { within: '500ms' }).catch(() => 'none')
  await pawl.act('pause', () => pause(5))
  await pawl.offer(order.ref('old'), name, 'hello')
  return next
}

const order = pawl.workflow('order', async () => {
  const before = await round('before')
  await pawl.act('arrive', () => arrived.resolve())
  await pawl.receive('gate')
  const later = await round('later')
  return [before, later]
})

test('an old run keeps the course that it has taken, and loses no further event', async () => {
  await pawl.serve(order)
  await pawl.start(order.ref('old'))
  await arrived.promise
  await pawl.close()
  race = values => Promise.race(values)
  await pawl.serve(order)
  await pawl.offer(order.ref('old'), 'gate', true)
  assert.deepEqual(await order.ref('old')(), ['none', 'hello'])
})
