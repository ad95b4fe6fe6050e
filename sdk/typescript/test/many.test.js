import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Actor, ask, cancel, delegate, offer, onAll, onAnswer, onAny, start } from 'pawl'
import { advance, explore } from 'pawl/testing'

class Customer extends Actor {
  async bill() {
    return onAnswer(await ask('paid', null, { within: '1h' }), this.paid)
  }
  paid({ value, error }) {
    if (error) throw error
    return value
  }
  echo(value) {
    return value
  }
}

const positive = { '~standard': { validate: value => (value > 0 ? { value } : { issues: [{ message: 'not positive' }] }) } }

class Run extends Actor {
  static input = { billed: positive }
  begin(ids) {
    return onAll(ids.map(id => delegate(id, Customer.ref(id).bill)), this.billed)
  }
  billed(bills) {
    return bills.map(b => `${b.name}=${b.error?.code ?? b.value}`).join(' ')
  }
  async race() {
    return onAny([delegate('eve', Customer.ref('eve').bill), await ask('waived')], this.won)
  }
  won({ name }) {
    return name
  }
  echoes(values) {
    return onAll(values.map(v => delegate('echo', Customer.ref('a').echo, v)), this.values)
  }
  values(results) {
    return results.map(r => r.value)
  }
  forget() {
    delegate('one', Customer.ref('a').echo, 1)
  }
}

const run = Run.ref('may')

test('a webhook that comes early, twice or never has its effect once', () => explore([Customer, Run], async () => {
  await offer(Customer.ref('ann'), 'paid', 30, { key: 'evt' })
  await offer(Customer.ref('ann'), 'paid', 30, { key: 'evt' })
  assert.equal(await run.begin(['ann', 'eve']), 'ann=30 eve=expired')
  assert.equal(await run.begin(['ann']), 'ann=expired')
}, { failures: 1 }))

test('a run has progress, and a cancel keeps its results', () => explore([Customer, Run], async () => {
  await offer(Customer.ref('ann'), 'paid', 30)
  await offer(Customer.ref('bob'), 'paid', -1)
  const invoices = await start(run.begin, ['ann', 'bob', 'eve'])
  await advance('1m')
  const { answered, total } = (await invoices.status()).progress
  assert.deepEqual([answered, total], [2, 3])
  await cancel(run)
  assert.equal(await invoices.result(), 'ann=30 bob=bad_payload eve=canceled')
}, { failures: 0 }))

test('the first answer has a name, values come back equal, and a delegate needs a wait', () => explore([Customer, Run], async () => {
  await offer(run, 'waived', 0)
  assert.equal(await run.race(), 'waived')
  const values = [10n, new Date(5), new Map([['a', new Set([1])]]), null, undefined]
  assert.deepEqual(await run.echoes(values), values)
  await assert.rejects(run.forget(), /without waiting/)
}, { failures: 0 }))
