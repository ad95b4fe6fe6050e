// Waits for two approvals and three payments: one comes early and twice, one later, one never.
import { Actor, ask, close, delegate, offer, onAll, onAnswer, serve, start } from 'pawl'

class Customer extends Actor {
  async bill(month) { return onAnswer(await ask(`paid/${month}`, null, { within: '3s' }), this.paid) }
  paid({ value, error }) {
    if (error) throw error
    return value
  }
}

class Run extends Actor {
  async begin() { return onAll([await ask('finance'), await ask('legal')], this.approved) }
  approved(votes) {
    if (!votes.every(vote => vote.value)) return []
    return onAll(['ann', 'bob', 'eve'].map(id => delegate(id, Customer.ref(id).bill, 'may')), this.billed)
  }
  billed(bills) { return bills.map(b => (b.error ? `${b.name} has not paid` : `${b.name} has paid ${b.value}`)) }
}

await serve(Customer, Run)
const run = Run.ref('may')
await offer(Customer.ref('ann'), 'paid/may', 30, { key: 'evt_1' })
await offer(Customer.ref('ann'), 'paid/may', 30, { key: 'evt_1' })
const invoices = await start(run.begin)
await offer(run, 'legal', true)
await offer(run, 'finance', true)
await offer(Customer.ref('bob'), 'paid/may', 20, { key: 'evt_2' })
console.log((await invoices.result()).join('\n'))
await close()
