// Releases meet stored values whose fields they lack, or have renamed.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { z } from 'zod'
import { typeOf } from '../dist/app/type.js'

let dir
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'pawl'))))
afterEach(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

const cells = ['entries', 'log', 'value']
const inEachCell = was => Object.fromEntries(cells.flatMap(cell => Object.entries(was).map(([path, former]) => [`${cell}.${path}`, former])))

/** Returns a class with a value of one release's form in each kind of field. */
const holder = (first, was, removed) => class extends pawl.Actor {
  static type = 'Holder'
  static readOnly = ['read']
  static was = was
  static removed = removed
  value = structuredClone(first)
  entries = pawl.map()
  log = pawl.log()

  fill(value) {
    this.value = value
    this.entries.set('k', value)
    this.log.append(value)
  }

  refuse(value) {
    this.value = value
    throw new pawl.Failure('no', 'refused')
  }

  current() {
    return this.value
  }

  async read() {
    for await (const [, listed] of this.entries) assert.deepEqual(listed, await this.entries.get('k'))
    return [this.value, await this.entries.get('k'), ...(await this.log.last(1))]
  }
}

async function deploy(first, was, removed) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, logger: () => {} })
  const Holder = holder(first, was, removed)
  await pawl.serve(Holder)
  return Holder
}

const cli = (...args) => execFileSync(process.env.PAWL_BIN, [...args, '--engine', dir], { encoding: 'utf8' })

async function comesToPrint(text, ...args) {
  for (const deadline = Date.now() + 60_000; !cli(...args).includes(text); await setTimeout(5)) assert.ok(Date.now() < deadline, `no ${text} in ${cli(...args)}`)
}

/** Starts a method, and returns the id of its invocation once that waits for a reason. */
async function held(method, reason) {
  const { id } = await pawl.start(method)
  await comesToPrint(reason, 'invocations', 'show', id)
  return id
}

const storedValue = id => JSON.parse(cli('state', 'get', `Holder/${id}`, 'value'))

test('after a rollback only reads get a newer value, until an operator accepts the loss', async () => {
  const [older, newer] = [{ usage: { calls: 0 } }, { usage: { calls: 0, size: 0 } }]
  await deploy(older)
  const New = await deploy(newer)
  await New.ref('a').fill({ usage: { calls: 7, size: 500 } })
  await New.ref('empty').fill({ usage: { calls: 7, size: 0 } })
  const Old = await deploy(older)
  await Old.ref('empty').current()
  await Old.ref('a').read()
  cli('invocations', 'resume', await held(Old.ref('a').current, 'static removed = ["value.usage.size"]'), '--accept', 'loss')
  assert.deepEqual(await Old.ref('a').current(), { usage: { calls: 7 } })
  assert.deepEqual(storedValue('a'), { usage: { calls: 7 } })
})

test('a renamed field stops reads too, unless it is declared as removed', async () => {
  await (await deploy({ account: { cents: 0 } })).ref('a').fill({ account: { cents: 500 } })
  const New = await deploy({ account: { amount: 0 } })
  await assert.rejects(New.ref('a').read(), /has the field "account.cents"/)
  await held(New.ref('a').current, 'static was = { "value.account.NEW": "cents" }')
  await (await deploy({ account: { amount: 0 } }, undefined, ['value.account.cents'])).ref('a').current()
})

test('a removed field is declared by the present name of its durable field', async () => {
  await (await deploy({ cents: 0, note: '' })).ref('a').fill({ cents: 500, note: 'hi' })
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, logger: () => {} })
  class Holder extends pawl.Actor {
    static was = { money: 'value' }
    static removed = ['money.note', 'entries', 'log']
    money = { cents: 0 }

    cents() {
      return this.money.cents
    }
  }
  await pawl.serve(Holder)
  assert.equal(await Holder.ref('a').cents(), 500)
  assert.deepEqual(await pawl.check([Holder]), [])
})

test('another form of a union stops nothing', async () => {
  const first = { kind: 'idle', since: 0 }
  await (await deploy(first)).ref('a').fill({ kind: 'paid', cents: 500 })
  await (await deploy(first)).ref('a').current()
})

test('a first value with keys of its own has no form', () => {
  class Holder extends pawl.Actor {
    value = { shared: 1, [crypto.randomUUID()]: 1 }

    current() {
      return this.value
    }
  }
  assert.deepEqual(typeOf(Holder).description.forms, {})
})

/** Lets one release send an input, and another parse it. Returns the id of the invocation. */
async function sendToOtherRelease(input, schema, removed) {
  const release = async (version, ...hosted) => {
    await pawl.close(0)
    pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: () => {} })
    if (hosted.length > 0) await pawl.serve(...hosted)
  }
  class Meter extends pawl.Actor {
    static input = { add: schema }
    static removed = removed

    add() {}
  }
  await release('sender')
  const { id } = await pawl.start(Meter.ref(crypto.randomUUID()).add, input)
  await release('receiver', Meter)
  return id
}

test('a schema does not strip a field of the input of another release', async () => {
  for (const [input, schema, name] of [
    [{ byKey: { ann: [{ calls: 7, size: 500 }] } }, z.object({ byKey: z.record(z.string(), z.array(z.object({ calls: z.number() }))) }), 'add.byKey.size'],
    [{ cents: 7 }, z.object({ amount: z.number() }), 'add.cents'],
    [{ calls: 7, size: 500 }, z.object({ calls: z.number(), id: z.string().default(() => crypto.randomUUID()) }).transform(({ calls, id }) => [calls, id]), 'add.size'],
  ]) {
    await comesToPrint(`static removed = ["${name}"]`, 'invocations', 'show', await sendToOtherRelease(input, schema))
  }
})

test('a field of an input that is read, empty or removed stops nothing', async () => {
  for (const [input, schema, removed] of [
    [{ euros: 7, note: '' }, z.object({ euros: z.number() }).transform(({ euros }) => ({ cents: 100 * euros }))],
    [{ cents: 7 }, z.preprocess(({ cents }) => ({ amount: cents }), z.object({ amount: z.number() }))],
    [{ calls: 7, size: 500 }, z.looseObject({ calls: z.number() })],
    [{ calls: 7, size: 500 }, z.object({ calls: z.number() }), ['add.size']],
  ]) {
    await comesToPrint(await sendToOtherRelease(input, schema, removed), 'invocations', 'ls', '--status', 'done', '-o', 'id')
  }
})

test('a field has a former name', async () => {
  const at = new Date(5)
  const old = n => ({ own: { cents: n, at }, items: [{ cents: n }, null], byKey: { cents: { cents: n } }, map: new Map([[1, { cents: n }]]) })
  const renamed = n => ({ own: { amount: n, at }, lines: [{ amount: n }, null], byKey: { cents: { amount: n } }, map: new Map([[1, { amount: n }]]) })
  const was = inEachCell({ 'own.amount': 'cents', lines: 'items', 'lines.amount': 'cents', 'byKey.*.amount': 'cents', 'map.*.amount': 'cents' })
  const empty = { byKey: {}, map: new Map() }
  await (await deploy({ own: { cents: 0 }, ...empty })).ref('a').fill(old(500))
  const New = await deploy({ own: { amount: 0 }, ...empty }, was)
  assert.deepEqual(await pawl.check([New]), [])
  assert.deepEqual(await New.ref('a').read(), Array(3).fill(renamed(500)))
  for await (const update of pawl.follow(New.ref('a').log)) {
    assert.deepEqual(update.value, renamed(500))
    break
  }
  await New.ref('a').fill(renamed(510))
  await assert.rejects(New.ref('a').refuse(renamed(0)))
  assert.deepEqual(await New.ref('a').current(), renamed(510))
  assert.deepEqual(await (await deploy({ own: { cents: 0 }, ...empty })).ref('a').read(), Array(3).fill(old(510)))
})

test('a former name comes one release late', async () => {
  const Undeclared = await deploy({ amount: 0 })
  await Undeclared.ref('new').fill({ amount: 20 })
  await Undeclared.ref('both').fill({ cents: 500, amount: 10 })
  const New = await deploy({ amount: 0 }, inEachCell({ amount: 'cents' }))
  assert.deepEqual(await New.ref('new').read(), Array(3).fill({ amount: 20 }))
  await assert.rejects(New.ref('both').read(), /has the field "amount"/)
  cli('invocations', 'resume', await held(New.ref('both').current, 'the stored Holder.value has the field "amount"'), '--accept', 'loss')
  assert.deepEqual(await New.ref('both').current(), { amount: 500 })
  assert.deepEqual(storedValue('both'), { cents: 500 })
  await assert.rejects(New.ref('both').read(), /the stored Holder.entries has the field "amount"/)
})

for (const [was, text] of [
  [{ 'valeu.amount': 'cents' }, 'no field valeu'],
  [inEachCell({ amount: 'old', cents: 'old' }), 'name old twice'],
  [inEachCell({ amount: 'cents', cents: 'old' }), 'name cents twice'],
  [{ 'value.amount': 'cents' }, 'still has a field cents'],
]) {
  test(`a path that cannot work is refused: ${text}`, () => assert.rejects(deploy({ amount: 0, cents: 0 }, was), new RegExp(text)))
}

test('a field with a dot in its name has a former name', async () => {
  await (await deploy({})).ref('a').fill(5)
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process` })
  class Dotted extends pawl.Actor {
    static type = 'Holder'
    static was = { 'the.value': 'value' }
    static removed = ['entries', 'log']
    'the.value' = 0

    current() {
      return this['the.value']
    }
  }
  await pawl.serve(Dotted)
  assert.equal(await Dotted.ref('a').current(), 5)
})

test('an exploration passes', async () => {
  const Holder = holder({ amount: 0 })
  await explore([Holder], async () => {
    await Holder.ref('a').fill({ cents: 500 })
    await Holder.ref('a').read()
    await Holder.ref('a').current()
  }, { failures: 1 })
})
