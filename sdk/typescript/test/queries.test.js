// Indexes with several fields, on the real engine.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const play = async (classes, scenario, failures = 0) => assert.ok((await explore(classes, scenario, { failures })).complete)

class Lot extends pawl.Actor {
  static indexes = [{ fields: ['seller', 'ends'], where: { sold: false } }]
  static was = { title: 'name', 'price.amount': 'cents' }
  seller = 'ann'
  title = ''
  ends = new Date(0)
  price = { amount: 0 }
  tags = new Set()
  sold = false

  offer(hour) {
    Object.assign(this, { title: `lot ${this.id}`, ends: new Date(hour * 3600e3), price: { amount: hour }, tags: new Set([1n]), sold: hour === 2 })
  }
}

test('an index has a condition, runs in both directions, and returns fields with their types', async () => {
  await play([Lot], async () => {
    for (const [id, hour] of [['a', 3], ['b', 1], ['c', 2]]) await Lot.ref(id).offer(hour)
    const where = { seller: 'ann', sold: false }
    const find = options => Array.fromAsync(pawl.find(Lot, 'ends', { from: new Date(0) }, { where, ...options }))
    const [a, b, ...others] = await find({ descending: true, fields: ['title', 'ends', 'price', 'tags'] })
    assert.deepEqual([a.id, b.id, others], ['a', 'b', []])
    assert.deepEqual(a.fields, { title: 'lot a', ends: new Date(3 * 3600e3), price: { amount: 3 }, tags: new Set([1n]) })
    assert.deepEqual((await find({ after: b.cursor })).map(found => found.id), ['a'])
    assert.deepEqual(await pawl.count(Lot, 'seller', { where: { sold: false } }), new Map([['ann', 2]]))
    await assert.rejects(find({ where: { seller: undefined, sold: false } }), /where has no value for seller/)
    await assert.rejects(find({ fields: ['titel'] }), { code: 'bad_payload' })
  })
})
