// What a method that fails leaves behind, in memory and in the books.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'

class Declined extends pawl.Failure {}

let seen, downUntil

class Wallet extends pawl.Actor {
  static readOnly = ['peek']
  legacy = 5000
  balance = 0
  notes = pawl.map()
  #used = 0

  activate() {
    if (pawl.now() < downUntil) throw new Error('the rates are down')
    seen.push('activate')
    this.balance += this.legacy
    this.legacy = 0
    this.#used = 5000 - this.balance
  }
  async deactivate() {
    await pause(20)
    seen.push('deactivate')
  }
  use(cents) {
    this.#used += cents
    this.balance = 5000 - this.#used
    if (cents > 100) throw new Declined()
    return this.#used
  }
  async decline(after) {
    if (after === 'map') this.notes.set('a', 1)
    if (after === 'tell') pawl.tell(this.use, 1)
    if (after === 'reminder') pawl.schedule('soon', { after: '1h' }, this.use, 1)
    if (after === 'field') this.#used += 1000
    throw new Declined()
  }
  async pay(declaration) {
    if (declaration !== 'no write') this.balance -= 100
    await pawl.act(this, 'wire', () => {}, ...({ read: [pawl.readStep], repeat: [pawl.repeatStep] }[declaration] ?? []))
    throw new Declined('status 400')
  }
  async buy(method) {
    this.balance -= 100
    await Shop.ref('s').ask(method)
    if (method === 'decline') return this.use(1)
    if (method !== 'address') throw new Declined()
  }
  note(n) { seen.push(n) }
  address() { return this.balance }
  show() { return this.balance }
  peek() { return this.balance }
}

class Shop extends pawl.Actor {
  async ask(method) {
    await ann[method]('field').catch(() => {})
  }
}

const ann = Wallet.ref('ann')
const declined = call => assert.rejects(call, Declined)

function play(scenario, failures = 0) {
  return explore([Wallet, Shop], () => {
    ;[seen, downUntil] = [[], 0]
    return scenario()
  }, { failures })
}

test('the writes of activate go with their object, and its deactivate ends before the next activate', () => play(async () => {
  await declined(ann.decline())
  assert.equal(await ann.show(), 5000)
  assert.deepEqual(seen, ['activate', 'deactivate', 'activate'])
}))

test('a private field does not outlive the discarded field that it caches', () => play(async () => {
  await ann.use(10)
  await declined(ann.use(5000))
  assert.equal(await ann.use(1), 11)
}))

for (const [after, activations] of Object.entries({ nothing: 1, map: 2, tell: 2, reminder: 2 })) {
  test(`after an error behind ${after}, the actor has had ${activations} activations`, () => play(async () => {
    await ann.show()
    await declined(ann.decline(after))
    await ann.show()
    assert.equal(seen.filter(event => event === 'activate').length, activations)
  }))
}

test('explore finds a private field that a refusal without a write has changed', () => assert.rejects(play(async () => {
  await ann.use(10)
  await declined(ann.decline('field'))
  assert.equal(await ann.use(1), 11)
}), /1011[^]*hint: Wallet\/ann.decline failed without a write, so its actor stays in memory/))

test('explore finds a private field that a failed call back has changed', () => assert.rejects(play(async () => {
  await ann.use(10)
  assert.equal(await ann.buy('decline'), 11)
}), /1011[^]*hint: the callback Wallet\/ann.decline failed/))

test('explore also drops each actor after each method', () => assert.rejects(play(async () => {
  await ann.show()
  await ann.show()
  assert.deepEqual(seen, ['activate'])
}, 1), /run 2, without any death[^]*hint: in this run each actor leaves memory after each method/))

test('explore fails on a method that would discard its writes after an effect', async () => {
  const pay = declaration => play(() => ann.show().then(() => declined(ann.pay(declaration))))
  await assert.rejects(pay(), /status 400.*holds its actor, because the action "wire" took effect/)
  for (const declaration of ['read', 'repeat', 'no write']) await pay(declaration)
})

test('a call back that only reads leaves the writes of the waiting method unrecorded', () => play(async () => {
  await declined(ann.buy('show'))
  await declined(ann.buy('peek'))
  await ann.buy('address')
  assert.equal(await ann.show(), 4900)
}, 1))

test('a class that declares no field cannot create one', () => {
  class Profile extends pawl.Actor {
    rename(name) { this.name = name }
  }
  return explore([Profile], () => assert.rejects(Profile.ref('p').rename('ann'), /Profile.name is assigned, but the class declares no field/), { failures: 0 })
})

test('tells wait in their order for an activate that fails for three seconds', () => play(async () => {
  downUntil = pawl.now().getTime() + 3000
  for (const n of [1, 2, 3]) await pawl.start(ann.note, n)
  await advance('4s')
  await pawl.start(ann.note, 4)
  await advance('1m')
  assert.deepEqual(seen, ['activate', 1, 2, 3, 4])
}))
