import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Actor, all, any, ask, delegate, offer, receive, start, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'

class Customer extends Actor {
  async bill() {
    return (await ask('paid', null, { within: '1h' })).wait()
  }
  echo(value) {
    return value
  }
  spread() {
    delegate('one', Customer.ref('a').echo, 1)
  }
}

const invoices = workflow('invoices', async ids => {
  const bills = await all(ids.map(id => delegate(id, Customer.ref(id).bill)))
  return bills.map(b => `${b.name}=${b.error?.code ?? b.value}`).join(' ')
})
const race = workflow('race', async () => (await any([delegate('eve', Customer.ref('eve').bill), receive('waived')])).name)
const echoes = workflow('echoes', async values => (await all(values.map(v => delegate('echo', Customer.ref('a').echo, v)))).map(r => r.value))
const classes = [Customer, invoices, race, echoes]

test('a webhook that comes early, twice or never has its effect once', () => explore(classes, async () => {
  await offer(Customer.ref('ann'), 'paid', 30, { key: 'evt' })
  await offer(Customer.ref('ann'), 'paid', 30, { key: 'evt' })
  assert.equal(await invoices.ref('may')(['ann', 'eve']), 'ann=30 eve=expired')
  assert.equal(await invoices.ref('june')(['ann']), 'ann=expired')
}, { failures: 1 }))

test('a run has progress, and a cancel ends its wait', () => explore(classes, async () => {
  await offer(Customer.ref('ann'), 'paid', 30)
  const run = await start(invoices.ref('may'), ['ann', 'eve'])
  await advance('1m')
  const { answered, total } = (await run.status()).progress
  assert.deepEqual([answered, total], [1, 2])
  await run.cancel('enough')
  await assert.rejects(run.result(), /enough/)
}, { failures: 0 }))

test('the first answer has a name, values come back equal, and only a workflow has children', () => explore(classes, async () => {
  await offer(race.ref('1'), 'waived', 0)
  assert.equal(await race.ref('1')(), 'waived')
  const values = [10n, new Date(5), new Map([['a', new Set([1])]]), null, undefined]
  assert.deepEqual(await echoes.ref('1')(values), values)
  await assert.rejects(Customer.ref('a').spread(), /only in a workflow.*replace the child with a call/)
}, { failures: 0 }))
