// Releases meet state of other versions.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import * as pawl from 'pawl'

class First extends pawl.Actor {
  static type = 'Card'
  static readOnly = ['show']
  dollars = 0
  owner = ''
  sold = new Date(0)
  history = pawl.log()

  fill(dollars) {
    Object.assign(this, { dollars, owner: 'ann', sold: new Date(1000) })
    this.history.append(dollars)
  }

  show() {
    return this.dollars
  }
}

const card = (conversions, stateVersion, was) => class Card extends pawl.Actor {
  static readOnly = ['show']
  static conversions = conversions
  static stateVersion = stateVersion
  static was = was
  cents = 0
  owner = ''
  since = null
  history = pawl.log()

  spend(cents) {
    if ((this.cents -= cents) < 0) throw new pawl.Failure('not enough funds')
    return this.cents
  }

  async show() {
    return [this.cents, this.owner, this.since, await this.history.last(1)]
  }
}

const toCents = {
  2: ({ dollars, sold, bonus = 0 }) => ({ dimes: 10 * (dollars + bonus), since: sold }),
  3: ({ dimes, ...others }) => ({ ...others, cents: 10 * dimes }),
}

let dir
async function deploy(Class) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, logger: () => {} })
  await pawl.serve(Class)
  return Class.ref('ann')
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'pawl'))
  await (await deploy(First)).fill(50)
})
afterEach(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

async function assertMisfit(Class, text) {
  const misfits = await pawl.check([Class])
  assert.ok(misfits.length === 1 && misfits[0].includes(text), `${text}: ${misfits}`)
}

test('a conversion commits with its method', async () => {
  assert.deepEqual(await pawl.check([card(toCents)]), [])
  const ann = await deploy(card(toCents))
  assert.deepEqual(await ann.show(), [5000, 'ann', new Date(1000), [50]])
  await assert.rejects(ann.spend(9000), /not enough funds/)
  assert.deepEqual(await pawl.check([First]), [])
  assert.deepEqual([await ann.spend(150), await ann.spend(150)], [4850, 4700])
  assert.deepEqual(await (await deploy(card(undefined, 3))).show(), [4700, 'ann', new Date(1000), [50]])
})

test('older code never runs on a newer version', async () => {
  await (await deploy(card(toCents))).spend(150)
  await assertMisfit(First, 'the state has version 3')
  await assert.rejects((await deploy(First)).show(), /the state has version 3/)
})

test('a conversion finds a renamed field under both names', async () => {
  for (const convert of [old => ({ cents: 100 * old.cents }), old => ({ dollars: 100 * old.dollars }), old => ({ ...old, cents: 100 * old.cents })]) {
    const ann = await deploy(card({ 2: convert, 3: ({ sold }) => ({ since: sold }) }, undefined, { cents: 'dollars' }))
    assert.deepEqual(await ann.show(), [5000, 'ann', new Date(1000), [50]])
  }
})

test('a conversion loses nothing', async () => {
  const fails = () => assert.fail('no rate')
  for (const [text, convert] of Object.entries({
    'no rate': fails,
    'reads owner': ({ owner }) => ({ cents: owner.length }),
    'would overwrite owner': () => ({ owner: '' }),
    'returns cent,': ({ dollars }) => ({ cent: 100 * dollars }),
    'returns history': () => ({ history: [] }),
    'cents is NaN': ({ dollar }) => ({ cents: 100 * dollar }),
    'cannot be async': async () => ({}),
    'assigns a field': old => Object.assign(old, { cents: 1 }),
  })) await assertMisfit(card({ 2: convert }), text)
  await assertMisfit(card(undefined, 2), 'no conversion from version 1')
  await assert.rejects((await deploy(card({ 2: fails }))).show(), /no rate/)
  assert.equal(await (await deploy(First)).show(), 50)
})

test('mistakes in conversions are rejected', async () => {
  await assert.rejects(pawl.check([card({ 2: toCents[2], 4: toCents[3] })]), /no conversion to version 3/)
  await assert.rejects(pawl.check([card({ toCents: toCents[2] })]), /a function for each number of a version/)
})
