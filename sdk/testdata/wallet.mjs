// The wallets of TestMethodsCannotCreateMoney; wallet.py and Wallet.java have the same.

import { once as fired } from 'node:events'
import * as pawl from 'pawl'

const isFixed = process.env.PAWL_APP_VERSION === 'fixed'

class Refused extends pawl.Failure {}

async function post(path, key) {
  const response = await fetch(`${process.env.LEDGER}/${path}`, { method: 'POST', headers: { 'Idempotency-Key': key }, signal: pawl.signal() })
  if (response.status === 400) throw new Refused('refused')
  if (!response.ok) throw pawl.retry('unavailable', '10ms')
}

class Wallet extends pawl.Actor {
  static readOnly = ['peek']
  balance = 100
  greeting = ''
  notes = pawl.map()

  async activate() {
    if (!this.id.startsWith('hook')) return
    this.greeting = pawl.uuid()
    this.notes.set('greeting', this.greeting)
    await Shop.ref(this.id).price()
  }
  #post(what, ...options) { return pawl.actOn(this, what.split('/')[0], post, `${this.id}/${what}`, ...options) }
  #pause() { return this.#post('pause', pawl.readStep) }
  #debit(cents) {
    if (this.balance < cents) throw new Refused('no funds')
    this.balance -= cents
  }

  peek() { return this.balance }
  address() { return this.balance }
  add(cents) { return (this.balance += cents) }
  decline() { throw new Refused('no address') }
  busy() { return this.#pause() }

  async donate(cents) {
    this.#debit(cents)
    await pawl.start(Wallet.ref(`${this.id}-payee`).add, cents)
    if (!isFixed) throw new Refused('too late')
  }

  async give(cents) {
    this.#debit(cents)
    await Wallet.ref(`${this.id}-payee`).add(cents)
    await this.#post('mail')
  }
  async payOut() {
    await this.#post(`wire/${this.balance}`)
    this.balance = 0
  }
  async withdraw(fault) {
    await this.#post('wire/30')
    if (!isFixed && fault === 'bug') throw new TypeError('a bug')
    this.#debit(30)
    if (!isFixed) throw new Refused('too late')
  }
  async pay() {
    const price = await Shop.ref(this.id).price()
    await this.#post(`wire/${price}`)
    await this.#pause()
    this.#debit(price)
  }
  async reserve() {
    const [shop, cents] = [Shop.ref(this.id), isFixed ? 90 : 100]
    await pawl.once(shop.add, cents, pawl.undo(shop.add, -cents))
    await this.#pause()
    this.#debit(cents)
  }
  async buy(callBack) {
    this.#debit(30)
    await Shop.ref(this.id).sell(callBack)
    await this.#pause()
  }
  transfer() {
    this.#debit(30)
    return pawl.tail(Wallet.ref(`${this.id}-payee`).add, 30)
  }
  async stamp() {
    for (const name of ['first', 'second']) {
      await pawl.actOn(this, name, (_, key) => post(`${this.id}/${name}`, key), [pawl.now(), pawl.arrived(), pawl.uuid(), pawl.random()])
      await Shop.ref(this.id).add(1)
    }
    await this.#pause()
    return pawl.now() > pawl.arrived()
  }
  async spread() {
    for (const cents of isFixed ? [3, 2, 1] : [1, 2, 3]) {
      await Shop.ref(`${this.id}-${cents}`).add(1)
      await Shop.ref(this.id).add(cents)
      await Shop.ref(`${this.id}-${cents}`).price()
      if (!isFixed) await this.#pause()
    }
  }
  async logIn() {
    await Shop.ref(this.id).add(1)
    throw new Refused('wrong password')
  }
  async poll() {
    const price = await Shop.ref(this.id).price()
    if (price) return price
    await this.#post('polled', pawl.readStep)
    throw pawl.retry('no price', '10ms')
  }
  async talk() {
    await this.#post('wire/30')
    this.#debit(30)
    const think = async key => {
      const aborted = fired(pawl.signal(), 'abort')
      await post(`${this.id}/think`, key)
      await aborted
      throw new Error('interrupted')
    }
    return pawl.act(this, 'think', think).catch(e => e.code)
  }
}

class Shop extends pawl.Actor {
  cents = 0

  price() { return this.cents }
  add(cents) { return (this.cents += cents) }
  async sell(callBack) {
    const buyer = Wallet.ref(this.id)
    if (callBack === 'writes') await buyer.add(1)
    else if (callBack === 'fails') await buyer.decline().catch(() => {})
    else if ((await buyer.address()) !== 70) throw new Error('the call back misses the debit')
    if (callBack === 'refuses') throw new Refused('sold out')
  }
}

await pawl.serve(Wallet, Shop)
console.log('hosting')
