// The starts of runs: their answers, their ids, their handles and their inputs.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'
import { z } from 'zod'

let dir
beforeEach(() => { dir = mkdtempSync(join(tmpdir(), 'pawl')) })
afterEach(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

async function deploy(version, ...hosted) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: () => {} })
  if (hosted.length > 0) await pawl.serve(...hosted)
}

/** Returns the only run of a workflow, once that run has one of the statuses or is at a step with such a name. */
async function reached(workflow, ...places) {
  for (; ; await pause(10)) {
    const [run] = await workflow.runs()
    if (run && [run.status, ...run.at].some(place => places.includes(place))) return run
  }
}

const parcel = pawl.workflow('parcel', async hours => {
  if (hours) await pawl.sleep('on the road', `${hours}h`)
  return hours
})

test('a workflow asks whether its start has begun', () => {
  const order = pawl.workflow('order', async options => {
    const started = await pawl.start(parcel.ref('p'), 1, options)
    assert.throws(() => started.began, /await invocation.hasBegun\(\)/)
    return started.hasBegun()
  })
  return explore([order, parcel], async () => {
    assert.equal(await order.ref('a')({}), true)
    assert.equal(await order.ref('b')({ newRun: 'early' }), false)
    await advance('2h')
    assert.equal(await order.ref('c')({}), false)
    assert.equal(await order.ref('d')({ newRun: 'late' }), true)
  }, { failures: 1 })
})

test('a replay that runs ahead has the answers', async () => {
  let effects = 0
  const order = pawl.workflow('order', async () => {
    const answers = []
    while (answers.length < 2) {
      await pawl.act('pack', () => effects++)
      const started = await pawl.start(parcel.ref('p'), 1)
      answers.push((await Promise.all([started.hasBegun(), pawl.act('mail', () => effects++)]))[0])
    }
    await pawl.receive('go')
    return answers
  })
  await deploy('v1', order, parcel)
  const run = await pawl.start(order.ref('a'))
  assert.equal(await run.hasBegun(), true)
  await reached(order, 'go', 'parked')
  await deploy('v1', order, parcel)
  await pawl.offer(order.ref('a'), 'go', true)
  assert.deepEqual([await run.result(), effects], [[true, false], 4])
})

function orderTwice(idOfParcel, parcels) {
  const order = pawl.workflow('order', async (_, id) => void (await pawl.start(parcel.ref(idOfParcel(id)), 0)))
  return explore([order, parcel], async () => {
    for (const newRun of ['first', 'second']) {
      await advance('1m')
      await (await pawl.start(order.ref('a'), null, { newRun })).result()
    }
    assert.deepEqual((await parcel.runs()).map(run => run.id).sort(), parcels)
  }, { failures: 1 })
}

test('each run has a unique id', async () => {
  await orderTwice(pawl.uniqueId, ['a', 'a@2'])
  assert.throws(pawl.uniqueId, /only in a workflow/)
})

test('a dropped start fails a test that ends at once, and explains another failure', async () => {
  await assert.rejects(orderTwice(id => id, ['a']), ({ message }) => message.includes('dropped_start') && !message.includes('@start'))
  await assert.rejects(orderTwice(id => id, ['a', 'a@2']), /hint: .*dropped_start/)
})

test('a handle belongs to its own run', () => explore([parcel], async () => {
  const start = (hours, newRun) => pawl.start(parcel.ref('p'), hours, { newRun })
  const handles = [await start(1, 'first'), await start(1)]
  const other = await start(2)
  await assert.rejects(other.result, { code: 'key_reused' })
  assert.deepEqual([other.began, other.id], [false, handles[0].id])
  for (const handle of handles) assert.equal(await handle.result(), 1)
  const later = await start(3, 'later')
  for (const handle of [...handles, other, await start(1, 'first')]) {
    for (const use of [handle.result, handle.status, handle.cancel]) await assert.rejects(use, { code: 'not_found', message: /a later run/ })
  }
  await assert.rejects(start(4, 'later'), { code: 'key_reused' })
  assert.equal(await later.result(), 3)
}, { failures: 1 }))

test('a method or a workflow gets no result for another input', async () => {
  const label = pawl.workflow('label', async text => text)
  const print = async text => (await pawl.start(label.ref('l'), text)).result().catch(e => e.code)
  const order = pawl.workflow('order', print)
  class Clerk extends pawl.Actor {
    print(text) { return print(text) }
  }
  await deploy('v1', label, order, Clerk)
  for (const [text, want] of [['a', 'a'], ['b', 'key_reused']]) {
    assert.equal(await Clerk.ref('c').print(text), want)
    assert.equal(await (await pawl.start(order.ref(text), text)).result(), want)
  }
})

test('a wait outlasts the bug of the started run', async () => {
  let text
  const label = pawl.workflow('label', async () => text.trim())
  const order = pawl.workflow('order', async () => (await pawl.start(label.ref('l'))).result())
  await deploy('v1', order, label)
  const run = await pawl.start(order.ref('a'))
  await reached(label, 'parked')
  text = 'printed'
  await deploy('v2', order, label)
  assert.equal(await run.result(), 'printed')
})

const cents = z.number().default(0)
for (const { change, v2, input, declaring, other, lost } of [
  { change: 'new', v2: { cents, currency: z.string() }, input: { cents: 5, currency: 'JPY' }, declaring: 'v2', other: 'v1', lost: /currency/ },
  { change: 'renamed', v2: { amount: cents }, input: { cents: 5 }, declaring: 'v1', other: 'v2', lost: /cents/ },
]) {
  test(`the input of a schedule has a ${change} field`, async () => {
    const charged = []
    const feeWith = fields => pawl.workflow('fee', async fee => pawl.act('charge', () => charged.push(fee)), { input: z.object(fields) })
    const fees = { v1: feeWith({ cents }), v2: feeWith(v2) }
    for (const version of ['v1', 'v2']) await deploy(version, fees[version])
    await deploy(declaring) // no host takes the firing yet
    await pawl.schedule('once', { after: '1ms' }, fees[declaring].ref('a'), input)
    await deploy(other, fees[other])
    assert.match((await reached(fees[other], 'parked', 'done')).why, lost)
    await deploy(declaring, fees[declaring])
    await reached(fees[declaring], 'done')
    assert.deepEqual(charged, [input])
  })
}
