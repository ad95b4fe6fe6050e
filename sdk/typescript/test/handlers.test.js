// What `instanceof Failure` matches, in new runs and in those that an earlier release of Pawl has begun.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { Waivers } from '../dist/running/waivers.js'

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
pawl.connect({ engine: `local:${dir}?durability=process`, logger: () => {} })
after(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

class Declined extends pawl.Failure {}

class Till extends pawl.Actor {
  decline() { throw new Declined('no') }
  crash() { throw new Error('a bug') }
}

const handlerOf = step => step.then(() => 'none', e => (e instanceof pawl.Failure ? 'Failure' : 'other'))
const broken = pawl.workflow('broken', () => Promise.reject(new Error('a bug')))
const waiting = pawl.workflow('waiting', within => pawl.receive('never', { within }))
let onGate

/** Takes the same steps in both branches. */
const order = pawl.workflow('order', async () => {
  const handlers = []
  for (const gate of ['first', 'second']) {
    handlers.push(await handlerOf(Till.ref('t').crash()))
    await pawl.act('pause', () => pause(5)) // moves the run's clock
    await pawl.act('arrive', () => onGate())
    await pawl.receive(gate)
  }
  return handlers
})

const deploy = () => pawl.close().then(() => pawl.serve(Till, broken, waiting, order))

async function reachGate(send) {
  const { promise, resolve } = Promise.withResolvers()
  onGate = resolve
  await send()
  await promise
  await deploy()
}

async function finish(run) {
  await reachGate(() => pawl.offer(run, 'first', true))
  await pawl.offer(run, 'second', true)
  return run()
}

test('only declared errors and timeouts are failures', async () => {
  await deploy()
  const canceled = await pawl.start(waiting.ref('canceled'), '1h')
  await canceled.cancel()
  const steps = [Till.ref('t').decline(), waiting.ref('expired')('1ms'), Till.ref('t').crash(), canceled.result(), broken.ref('a')()]
  assert.deepEqual(await Promise.all(steps.map(handlerOf)), ['Failure', 'Failure', 'other', 'other', 'other'])
  assert.ok(new pawl.RejectedEvents('invalid', [], []) instanceof pawl.Failure)
})

test('a new run keeps its branches', async () => {
  await deploy()
  await reachGate(() => pawl.start(order.ref('new')))
  assert.deepEqual(await finish(order.ref('new')), ['other', 'other'])
})

test('an old run keeps the branch that it has taken', async t => {
  await deploy()
  const { mock } = t.mock.method(Waivers.prototype, 'note', () => {}) // as Pawl 0.10, it records nothing about its errors
  await reachGate(() => pawl.start(order.ref('old')))
  mock.restore()
  assert.deepEqual(await finish(order.ref('old')), ['Failure', 'other'])
})
