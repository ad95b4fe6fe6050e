// Large values on the real engine, which PAWL_BIN names. With PAWL_TEST_LARGEST they have 256 MiB, and more.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

const limit = 256 << 20
const isLargest = !!process.env.PAWL_TEST_LARGEST

// Only the result has a wide character, since that doubles the memory of a text.
const textOf = (size, letter) => `${letter === 'r' ? '漢' : 'abc'}<\n${letter.repeat(size - 8)}`
const photoOf = (size, letter) => Buffer.alloc(Math.floor((size - 32) / 4) * 3, letter) // its marks count too
const same = (got, want) => (Buffer.isBuffer(want) ? Buffer.isBuffer(got) && got.equals(want) : got === want)

let cargo // returns the value of the present test that has a letter
let acts = 0

class Shelf extends pawl.Actor {
  value = null
  other = null
  entries = pawl.map()

  keep(value) {
    this.value = value
    this.entries.set('a', cargo('m'))
    this.entries.set('b', 'on the next page')
  }

  async check() {
    const found = [same(this.value, cargo('i')), same(await this.entries.get('a'), cargo('m'))]
    for await (const [key, value] of this.entries) found.push(same(value, key === 'a' ? cargo('m') : 'on the next page'))
    return found
  }

  grow(length) {
    this.value = 'x'.repeat(length)
  }

  fill(length) {
    this.value = this.other = 'x'.repeat(length)
  }

  lengths() {
    return [this.value?.length, this.other?.length]
  }
}

const child = pawl.workflow('child', async letter => cargo(letter))

const carry = pawl.workflow('carry', async (input, id) => {
  const made = await pawl.act('make', () => (acts++, cargo('a')))
  const [first, second] = await pawl.all(['c', 'd'].map(letter => pawl.delegate(letter, child.ref(id + letter), letter)))
  await Shelf.ref(id).keep(input)
  await pawl.act('wait', () => waiting.resolve())
  const event = await pawl.receive('go')
  assert.deepEqual([[input, 'i'], [made, 'a'], [first.value, 'c'], [second.value, 'd'], [event, 'e']].filter(([got, letter]) => !same(got, cargo(letter))).map(pair => pair[1]), [])
  return cargo('r')
})

const excess = pawl.workflow('excess', () => pawl.act('make', () => (acts++, cargo())).catch(() => 'caught'))

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
let waiting

function open() {
  pawl.connect({ engine: `local:${dir}?durability=process` })
  return pawl.serve(Shelf, child, carry, excess)
}

before(open)
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

for (const size of isLargest ? [limit] : [100 << 10, 6 << 20]) {
  for (const make of isLargest ? [textOf] : [textOf, photoOf]) {
    test(`${make.name} ${size} bytes passes each way, and a restart`, async () => {
      const id = make.name + size
      cargo = letter => make(size, letter)
      acts = 0
      waiting = Promise.withResolvers()
      const started = await pawl.start(carry.ref(id), cargo('i'))
      await Promise.race([waiting.promise, started.result()])
      await pawl.close()
      await open()
      await pawl.offer(carry.ref(id), 'go', cargo('e'))
      assert.ok(same(await (await carry.attach(id)).result(), cargo('r')))
      assert.deepEqual([acts, await Shelf.ref(id).check()], [1, [true, true, true, true]])
    })
  }
}

const refusal = what => new RegExp(`${what} has (more than )?\\d+ bytes, the limit is ${limit}: keep the data in a file or an object store and pass its name`)

test('a value above the limit is refused, and the result of an action parks its run', { skip: !isLargest }, async () => {
  await assert.rejects(Shelf.ref('full').keep('x'.repeat(limit - 1)), { code: 'too_large', message: refusal('the argument') })
  await assert.rejects(Shelf.ref('full').grow(limit - 1), { code: 'too_large', message: refusal('state "value"') })
  assert.deepEqual(await Shelf.ref('full').lengths(), [undefined, undefined])
  for (const [id, make] of [['text', () => 'x'.repeat(limit - 1)], ['no string holds it', () => Buffer.alloc(2 * limit)]]) {
    cargo = make
    acts = 0
    await assert.rejects(excess.ref(id)(), { code: 'parked', message: refusal('the result of the action "?make"?') })
    assert.equal(acts, 1)
  }
})

test('the fields of an actor may be longer than a string', { skip: !isLargest }, async () => {
  await Shelf.ref('two').fill(limit - 2)
  await pawl.close()
  await open()
  assert.deepEqual(await Shelf.ref('two').lengths(), [limit - 2, limit - 2])
})
