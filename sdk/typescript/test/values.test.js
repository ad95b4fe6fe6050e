// Each value comes back equal or is refused, on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { buildSync } from 'esbuild'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

/** Runs functions of the test as its methods. */
class Box extends pawl.Actor {
  value = 0
  heard = []
  at = new Date(0)
  prices = new Map()
  tags = new Set()
  raw = new Uint8Array()
  big = 0n
  entries = pawl.map()
  lines = pawl.log()

  run(index) { return scripts[index](this) }
  echo(value) { return value }
  hear(value) { this.heard.push(value) }
}

const scripts = []
const inside = (id, script) => Box.ref(id).run(scripts.push(script) - 1)
const dir = mkdtempSync(join(tmpdir(), 'pawl'))
const engine = `local:${dir}?durability=process`
const restart = (...classes) => pawl.close().then(() => pawl.serve(Box, ...classes))
const cli = async (...args) => (await promisify(execFile)(process.env.PAWL_BIN, [...args, '--engine', `unix:${dir}/pawl.sock`])).stdout

before(() => {
  pawl.connect({ engine })
  return pawl.serve(Box)
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

function generator(seed) {
  const below = n => (seed = (seed * 48271) % 0x7fffffff) % n
  const pick = list => list[below(list.length)]
  const many = make => Array.from({ length: below(4) }, make)
  const name = () => pick(['a', 'b,"', '', '__proto__', '10', '2', 'é😀', '\ud800', '2026-01-02T03:04:05.000Z'])
  const leaves = [
    name, () => pick([undefined, null, true, 0, -0, 0.1, 1e300, 2 ** 53 - 1]), () => BigInt(below(9) - 4) ** 41n, () => new Date(below(2e9) * 1e5 - 1e14),
    () => Buffer.from(many(() => below(256))), () => Uint8Array.from(many(() => below(256))), () => Uint8Array.from(many(() => below(256))).buffer,
  ]
  const value = depth => {
    const part = () => value(depth - 1)
    const object = () => Object.fromEntries(many(() => [name(), part()]))
    const map = key => () => new Map(many(() => [key(), part()]))
    const containers = [() => many(part), () => new Set(many(part)), object, () => Object.setPrototypeOf(object(), null), map(name), map(() => below(30) - 5), map(part)]
    return pick(depth > 0 && below(4) ? containers : leaves)()
  }
  return () => value(3)
}

test('generated values come back equal, wherever they travel', async () => {
  const seed = Number(process.env.SEED ?? 1)
  const values = Array.from({ length: 150 }, generator(seed))
  const each = code => Promise.all(values.map((value, i) => code(`v${i}`, value, (got, place) => {
    assert.deepEqual(got, value, `seed ${seed}, value ${i}, ${place}`)
    if (value instanceof Map) assert.deepEqual([...got], [...value], `seed ${seed}, the order of value ${i}, ${place}`)
  })))
  await each(async (id, value, same) => {
    const box = Box.ref(id)
    same(await box.echo(value), 'call')
    same(await (await pawl.start(box.echo, value, { after: 1 })).result(), 'start')
    same(await inside(id, () => pawl.tail(box.echo, value)), 'tail call')
    same(await inside(id, box => pawl.act(box, 'a', () => value)), 'action')
    same(await inside(id, async box => {
      const question = await pawl.ask('q', value)
      await pawl.act(box, 'answer', () => pawl.answer(question.id, value))
      return question.wait()
    }), 'answer')
    await assert.rejects(inside(id, box => pawl.act(box, 'a', () => {}, pawl.undo(Box.ref(`undo ${id}`).hear, value)).then(() => Promise.reject(new pawl.Failure('no')))))
    await pawl.topic(id).subscribe(box.hear)
    await pawl.topic(id).publish(value)
    await inside(id, box => {
      Object.assign(box, { value, prices: new Map([['k', value]]) })
      box.entries.set('k', value)
    })
  })
  await restart()
  await each(async (id, _, same) => {
    for (const hearer of [id, `undo ${id}`]) {
      while (await inside(hearer, box => box.heard.length === 0));
      same(await inside(hearer, box => box.heard[0]), `event or undo for ${hearer}`)
    }
    await inside(id, async box => {
      same(box.value, 'field')
      same(box.prices.get('k'), 'field with a Map')
      same(await box.entries.get('k'), 'entry')
      assert.ok(await box.entries.has('k'))
      for await (const [, value] of box.entries) same(value, 'scan')
    })
  })
})

test('other languages see plain JSON', async () => {
  const value = { at: new Date(0), n: 5n, m: new Map([['a', new Set([1])]]), b: Buffer.from('a'), none: undefined }
  const out = await cli('call', 'Box/plain', 'run', String(scripts.push(() => value) - 1))
  assert.deepEqual(JSON.parse(out), { at: '1970-01-01T00:00:00.000Z', n: '5', m: { a: [1] }, b: 'YQ==' })
  assert.doesNotMatch(out, /\t/)
})

test('the fields of a failure arrive as plain JSON', async () => {
  const failure = Object.assign(new pawl.Failure('no'), { owed: 5n, seats: new Set([1]) })
  await assert.rejects(inside('failure', () => Promise.reject(failure)), { owed: '5', seats: [1] })
})

test('state that the release 7d67aab has written is read', async () => {
  const recorded = { value: ['2026-01-02T03:04:05.000Z', null], at: '1970-01-01T00:00:00.005Z', prices: [['a', { n: 1 }]], tags: [1], raw: '/w==', big: '1180591620717411303424' }
  for (const [field, value] of Object.entries(recorded)) await cli('state', 'set', 'Box/old', field, JSON.stringify(value))
  assert.deepEqual(await inside('old', box => ({ ...box })), {
    value: recorded.value, heard: [], at: new Date(5), prices: new Map([['a', { n: 1 }]]), tags: new Set([1]), raw: Buffer.from([255]), big: 2n ** 70n,
  })
})

test('a value that would come back changed is refused by name', async () => {
  for (const value of [NaN, -Infinity, 2 ** 60, /a/, new Float32Array(1), new (class extends Map {})(), new (class extends Array {})(), Symbol(), () => {}]) {
    await assert.rejects(inside('refused', box => void (box.value = { a: new Map([['b', [value]]]) })), { code: 'bad_payload', message: /^Box\.value\.a\.b\[0\] is / })
  }
  assert.equal(await inside('refused', box => box.value), 0)
})

test('deep nesting and huge numbers fail their own call only', async () => {
  for (const input of ['['.repeat(1000) + ']'.repeat(1000), '9'.repeat(4301), '1e999']) {
    await assert.rejects(cli('call', 'Box/huge', 'echo', input), /input.* (has more than 200 levels|is Infinity)/)
  }
  assert.equal(await Box.ref('huge').echo(1), 1)
})

test('a change of an entry that is not set again fails its method', async () => {
  await inside('copy', box => box.entries.set('a', { n: 1 }))
  await assert.rejects(inside('copy', async box => Object.assign(await box.entries.get('a'), { n: 2 })), /Box.entries\[a\] is a copy/)
  assert.deepEqual(await inside('copy', box => box.entries.get('a')), { n: 1 })
})

test('in explore such a change fails the method', () => explore([Box], async () => {
  for (let at = 0; at < 2500; at += 500) await inside('copies', box => { for (let i = at; i < at + 500; i++) box.entries.set(`${i}`, { n: 1 }) })
  for (const script of [
    async box => void ((await box.entries.get('0')).n = 5),
    async box => { for await (const [key, entry] of box.entries) if (key === '0') entry.n = 5 },
    (box, entry = { n: 1 }) => void (box.entries.set('0', entry), (entry.n = 5)),
  ]) await assert.rejects(inside('copies', script), { code: 'bad_payload', message: /Box.entries\[0\] is a copy/ })
  await inside('copies', async box => {
    const [a, b, c] = await Promise.all(['1', '2', '3'].map(key => box.entries.get(key)))
    a.n = b.n = c.n = 5
    box.entries.set('1', { ...a })
    box.entries.set('other', b)
    box.entries.delete('3')
  })
}, { failures: 0 }))

test('a log is cleared, and never assigned', async t => {
  t.mock.method(console, 'error', () => {})
  await assert.rejects(inside('log', box => void (box.lines = [])), /read only property 'lines'/)
  await inside('log', ({ lines }) => void (lines.append('old'), lines.clear(), lines.append('new')))
  assert.deepEqual(await inside('log', box => box.lines.last(5)), ['new'])
})

test('an answer must fit the schema of its question', async () => {
  const shape = { type: 'object', required: ['ok'], properties: { ok: { type: 'boolean' } } }
  const standard = { '~standard': { jsonSchema: { input: () => shape }, validate: value => ({ value: { by: 'nobody', ...value } }) } }
  for (const [schema, want] of [[shape, { ok: true }], [standard, { by: 'nobody', ok: true }]]) {
    assert.deepEqual(want, await inside('ask', async box => {
      const question = await pawl.ask('approval', 'subject', { schema })
      await pawl.act(box, 'answer', async () => {
        for (const wrong of ['yes', {}, { ok: 1 }]) await assert.rejects(pawl.answer(question.id, wrong), { code: 'bad_payload' })
        await pawl.answer(question.id, { ok: true })
      })
      return question.wait()
    }))
  }
})

test('was, added one release late, finds the new values and reports a conflict', async t => {
  const release = (field, was) => class extends pawl.Actor {
    static type = 'Till'
    static was = was;
    [field] = 0
    add(n) { return (this[field] += n) }
  }
  const [first, second, third] = [release('sum'), release('total'), release('total', { total: 'sum' })]
  const warn = t.mock.method(console, 'warn', () => {})
  const said = () => warn.mock.calls.map(call => call.arguments[0]).join('\n')
  await restart(first).then(() => first.ref('both').add(1))
  await restart(second).then(() => second.ref('late').add(20))
  await cli('state', 'set', 'Till/both', 'total', '10')
  await restart(third)
  assert.deepEqual([await third.ref('both').add(0), await third.ref('late').add(1)], [1, 21])
  assert.doesNotMatch(await cli('state', 'ls', 'Till/late'), /total/)
  await restart()
  while (!/no worker hosts these recorded types now: Till/.test(said())) await inside('wait', () => {})
  assert.match(said(), /the field Till.sum is gone/)
  assert.match(said(), /a conflict of was: Till.total was sum/)
})

test('the errors of Pawl keep their names in a minified bundle', () => {
  const contents = `import { Failure, PawlError } from 'pawl'; console.log(new Failure('a').name, new Failure('a').code, new PawlError('expired', 'b').name)`
  const stdin = { contents, resolveDir: fileURLToPath(new URL('..', import.meta.url)) }
  const [{ text }] = buildSync({ stdin, bundle: true, platform: 'node', format: 'esm', write: false, minify: true }).outputFiles
  assert.equal(spawnSync(process.execPath, ['--input-type=module'], { input: text, encoding: 'utf8' }).stdout, 'Failure Failure PawlError\n')
})

test('a class that a minifier has named needs a static type', () => {
  const run = (declaration, options) => {
    const contents = `import { Actor } from 'pawl'; class Base extends Actor {}; class Wallet extends Base { ${declaration} }; class A extends Actor {}
      Wallet.ref('a'); ${options.minify ? '' : "A.ref('a')"}`
    const stdin = { contents, resolveDir: fileURLToPath(new URL('..', import.meta.url)) }
    const [{ text }] = buildSync({ stdin, bundle: true, platform: 'node', format: 'esm', write: false, ...options }).outputFiles
    return spawnSync(process.execPath, ['--input-type=module'], { input: text, encoding: 'utf8' }).stderr
  }
  assert.match(run('', { minify: true }), /TypeError: a minifier has named a class of actors/)
  assert.equal(run("static type = 'Wallet'", { minify: true }), '')
  assert.equal(run('', { minify: true, keepNames: true }), '')
  assert.equal(run('', { minifyWhitespace: true }), '')
})
