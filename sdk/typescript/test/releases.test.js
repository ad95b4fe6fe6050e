// Releases meet an open run. Each case is judged by the effects that the outside has seen.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { z } from 'zod'

let dir, effects
beforeEach(() => ([dir, effects] = [mkdtempSync(join(tmpdir(), 'pawl')), []]))
afterEach(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

const act = (name, result = { clean: true }) => pawl.actOn(name, () => (effects.push(name), result), 1)

async function deploy(version, code, options) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version })
  const order = pawl.workflow('order', code, options)
  await pawl.serve(order)
  return order
}

async function settled(order, ...statuses) {
  for (let tries = 0; ; tries++, await pause(10)) {
    const [{ status }] = await order.runs()
    if (statuses.includes(status) || tries === 6000) return status
  }
}

async function lead(old, next, options) {
  let order = await deploy('v1', old)
  await pawl.start(order.ref('1'))
  await settled(order, 'waiting')
  order = await deploy('v2', next, options)
  await pawl.offer(order.ref('1'), 'go', true)
  return [await settled(order, 'done', 'parked'), ...effects]
}

const charging = async () => {
  await act('charge')
  await pawl.receive('go')
}

test('a typo under a handler has no effect, and a roll-back needs no command', async () => {
  const typo = async () => {
    try {
      await (await act('charge')).recipt.id
      await pawl.receive('go')
    } catch (e) {
      await act('refund')
      throw e
    }
  }
  assert.deepEqual(await lead(charging, typo), ['parked', 'charge'])
  assert.equal(await settled(await deploy('v1', charging), 'done'), 'done')
})

for (const [name, isClean] of Object.entries({ read: r => r.clean, compared: r => r === 'ok' })) {
  test(`a new step whose result is ${name} parks the run, and does not run`, async () => {
    const screened = async () => {
      if (!isClean(await act('screen', name === 'read' ? undefined : 'ok'))) throw new Error('fraud')
      await charging()
    }
    assert.deepEqual(await lead(charging, screened), ['parked', 'charge'])
  })
}

test('a former name', async () => {
  assert.deepEqual(await lead(charging, () => act('collect').then(() => pawl.receive('go')), { was: { collect: 'charge' } }), ['done', 'charge'])
})

test('a loop changes at its next round, and a helper is no place', async () => {
  const wants = name => pawl.patched(name)
  const rounds = patched => async () => {
    for (const n of [1, 2]) {
      if (patched && (await wants('mail'))) await act(`mail ${n}`)
      if (patched && n === 1 && (await wants('early'))) await act('early')
      if (n === 1) await pawl.receive('go')
    }
    if (!patched || !(await wants('early'))) await act('late')
  }
  assert.deepEqual(await lead(rounds(false), rounds(true)), ['done', 'mail 2', 'late'])
})

test('a loop turns at its next round below functions that await, and below functions that do not', async () => {
  const loop = async patched => {
    for (const n of [1, 2]) {
      if (patched && (await pawl.patched('mail'))) await act(`mail ${n}`)
      if (n === 1) await pawl.receive('go')
    }
  }
  const handsOn = patched => loop(patched)
  const rounds = patched => async () => {
    await handsOn(patched)
  }
  assert.deepEqual(await lead(rounds(false), rounds(true)), ['done', 'mail 2'])
})

test('old code does not lose a member of an input', async () => {
  const size = z.object({ size: z.number() })
  await (await deploy('v1', charging, { input: size })).runs()
  await (await deploy('v2', charging, { input: size.extend({ encrypted: z.boolean() }) })).runs()
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version: 'v2' })
  await pawl.start(pawl.workflow('order').ref('1'), { size: 1, encrypted: true })
  assert.deepEqual([await settled(await deploy('v1', charging, { input: size }), 'parked', 'waiting'), ...effects], ['parked'])
})

for (const [kind, amount] of [['a default', z.number().default(0)], ['no default', z.number()], ['no value', z.number().optional()]]) {
  test(`a renamed member of a received event, with ${kind}, parks the run`, async () => {
    const paying = schema => async () => {
      await pawl.receive('claim', { schema })
      await pawl.receive('go')
      await act('pay')
    }
    let order = await deploy('v1', paying(z.object({ cents: z.number() })))
    await pawl.offer(order.ref('1'), 'claim', { cents: 5 }, { orStart: undefined })
    while (!(await order.runs())[0].at.includes('go')) await pause(10)
    order = await deploy('v2', paying(z.object({ amount })))
    await pawl.offer(order.ref('1'), 'go', true)
    assert.deepEqual([await settled(order, 'done', 'parked'), ...effects], ['parked'])
  })
}

test('a handler of a base class gets a failure in a process that has never thrown it', async () => {
  const release = () => {
    class Refused extends pawl.Failure {
      advice() { return 'refused' }
    }
    class SoldOut extends Refused {}
    class Other extends pawl.Failure {}
    return async () => {
      const e = await pawl.act('take', () => Promise.reject(new SoldOut('no')), pawl.readStep).catch(thrown => thrown)
      const branch = e instanceof Other ? 'other' : e instanceof Refused ? e.advice() : 'none'
      await pawl.receive('go')
      await act(`${branch} ${e instanceof SoldOut}`)
    }
  }
  assert.deepEqual(await lead(release(), release()), ['done', 'refused true'])
})
