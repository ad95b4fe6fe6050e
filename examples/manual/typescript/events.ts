// The snippets of docs/guides/events.md.

import { actOn, cancelRun, receive, request, sleep, start, undo, undoFunction, workflow } from 'pawl'
import { advance } from 'pawl/testing'
import { play, sayIfCanceled, saying } from './partners.js'

const pick = saying('pick')
const putBack = undoFunction('putBack', saying('put back'))
const stock = workflow('stock', async (shelf: string) => {
  const reserve = receive<string>('reserve')
  await reserve
  await reserve.reply(shelf)
})
const subscription = workflow('subscription', async (plan: string) => {
  await sleep('term', '2h')
  return plan
})

// snippet: reply
const basket = workflow('basket', async (price: number) => {
  const coupon = receive<string>('coupon')
  if ((await coupon) !== 'SPRING') {
    await coupon.reply('unknown code')
    return price
  }
  await coupon.reply('accepted')
  return price - 500
})

// snippet: request-step
const pickup = workflow('pickup', async (item: string) => {
  const shelf = await request<string>(stock.ref('oslo'), 'reserve', item, { undo: undo(putBack) })
  return await actOn('pick', pick, shelf)
})
// end of snippet

export async function main(): Promise<void> {
  await play('reply', [basket], async () => {
    const clickId = 'c1'
    // snippet: request
    const verdict = await request<string>(basket.ref('b7'), 'coupon', 'SPRING', { key: clickId, orStart: 2500 })
    // end of snippet
    console.log(verdict)
  })
  await play('request step', [pickup, stock, putBack], async () => {
    await start(stock.ref('oslo'), 'A4')
    await pickup.ref('p1')('lamp')
  })
  await play('new run', [subscription], async () => {
    console.log((await start(subscription.ref('ann'), 'basic')).began ? 'began' : 'found')
    await advance('1h')
    await cancelRun(subscription.ref('ann'), 'too small')
    for (const checkoutId of ['c1', 'c1', 'c2']) {
      // snippet: new-run
      const { began } = await start(subscription.ref('ann'), 'pro', { newRun: checkoutId })
      // end of snippet
      console.log(began ? 'began' : 'found')
    }
    console.log(await (await subscription.attach('ann')).result())
  })
  await play('early cancel', [basket], async () => {
    // snippet: early-cancel
    const found = await cancelRun(basket.ref('b7'), 'withdrawn', { orWait: true })
    // end of snippet
    if (!found) await sayIfCanceled(await start(basket.ref('b7'), 2500))
  })
}
