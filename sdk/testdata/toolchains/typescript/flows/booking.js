// A booking is refunded if its withdrawal comes within the free time.

import dayjs from 'dayjs'
import { actOn, backoff, defaultPolicy, receive, signal, workflow } from 'pawl'

defaultPolicy(backoff({ timeout: '10s' }))

async function post({ path }, key) {
  const response = await fetch(`${process.env.LEDGER}/${path}`, { method: 'POST', headers: { 'Idempotency-Key': key }, signal: signal() })
  if (!response.ok) throw new Error(`the ledger answers ${response.status}`)
}

export const booking = workflow('booking', async (freeMillis, id) => {
  const deadline = dayjs().add(freeMillis, 'ms')
  await actOn('charge', post, { path: `charges/${id}`, reference: crypto.randomUUID(), at: new Date() })
  await receive('withdrawal')
  const kind = Date.now() < deadline.valueOf() ? 'refunds' : 'fees'
  await actOn(kind, post, { path: `${kind}/${id}` })
})
