// Waits for two approvals and three payments: one comes early and twice, one later, one never.
import { all, close, delegate, offer, receive, serve, start, workflow } from 'pawl'

const bill = workflow('bill', async () => await receive('paid', { within: '3s' }))

const invoices = workflow('invoices', async month => {
  const votes = await all([receive('finance'), receive('legal')])
  if (!votes.every(vote => vote.value)) return []
  const bills = await all(['ann', 'bob', 'eve'].map(id => delegate(id, bill.ref(`${month}-${id}`))))
  return bills.map(b => (b.error ? `${b.name} has not paid` : `${b.name} has paid ${b.value}`))
})

await serve(bill, invoices)
const may = invoices.ref('may')
await offer(bill.ref('may-ann'), 'paid', 30, { key: 'evt_1' })
await offer(bill.ref('may-ann'), 'paid', 30, { key: 'evt_1' })
const run = await start(may, 'may')
await offer(may, 'legal', true)
await offer(may, 'finance', true)
await offer(bill.ref('may-bob'), 'paid', 20, { key: 'evt_2' })
console.log((await run.result()).join('\n'))
await close()
