// The snippets of docs/guides/workflows.md.

import { actOn, Actor, any, backoff, cleanUp, delegate, dropUndos, Expired, offer, patched, receive, repeatStep, sleep, start, tail, undo, undoFinally, undoFunction, uniqueId, workflow } from 'pawl'
import { advance } from 'pawl/testing'
import { chargeCard, chargeMonth, createServer, deleteServer, lock, migrate, play, quote, remind, saying, screen } from './partners.js'

const ship = workflow('ship', async (mode: string, id) => `${id} ${mode}`)
const welcome = workflow('welcome', async () => {})
const sendCoupon = saying('coupon for')
const unlock = undoFunction('unlock', saying('unlock'))
const credit = undoFunction('credit', saying('credit month'))
const box = workflow('box', (_: void, id) => actOn('send', saying('send box'), id))

class PostOffice extends Actor {
  async send(parcel: string): Promise<string> {
    return await (await start(ship.ref(parcel), 'express')).result()
  }
}

// snippet: trial
export const trial = workflow('trial', async (email: string) => {
  await sleep('trial', '3d')
  for (let week = 0; week < 3; week++) {
    await actOn('remind', remind, email)
    try {
      return await receive<string>('paid', { within: '7d' })
    } catch (e) {
      if (!(e instanceof Expired)) throw e
    }
  }
  return 'lapsed'
})

// snippet: branches
const cheapest = workflow('cheapest', async (carriers: string[]) => {
  const prices = await Promise.all(carriers.map(carrier => actOn('quote', quote, carrier)))
  return Math.min(...prices)
})

// snippet: auction
const auction = workflow('auction', async (best: number) => {
  const closes = sleep('closes', '7d')
  for (;;) {
    const first = await any({ bid: receive<number>('bid'), closes })
    if (first.name === 'closes') return best
    best = Math.max(best, first.value ?? 0)
  }
})

// snippet: start-in-workflow
const fulfill = workflow('fulfill', async (customer: string) => {
  const parcel = await start(ship.ref(uniqueId()), 'express')
  const greeting = await start(welcome.ref(customer))
  if (await greeting.hasBegun()) await actOn('coupon', sendCoupon, customer)
  return await parcel.result()
})

// snippet: children
const shipAll = workflow('ship_all', async (parcels: string[]) => {
  const children = parcels.map(id => delegate('ship', ship.ref(id), 'express'))
  return await Promise.all(children.map(child => child.wait()))
})

// snippet: finally
const maintain = workflow('maintain', async (table: string) => {
  await actOn('lock', lock, table, undoFinally(unlock))
  return await actOn('migrate', migrate, table, backoff({ timeout: '1h' }))
})

// snippet: clean-up
const preview = workflow('preview', async (server: string) => {
  try {
    await actOn('create', createServer, server, repeatStep)
    await sleep('review', '7d')
  } finally {
    await cleanUp(() => actOn('delete', deleteServer, server))
  }
})

// snippet: monthly
const monthly = workflow('monthly', async (month: number, id): Promise<void> => {
  await actOn('charge', chargeMonth, month, undo(credit))
  await sleep('month', '30d') // a cancellation refunds only this month
  await dropUndos()
  return tail(monthly.ref(id), month + 1)
})

// snippet: rounds
const boxes = workflow('boxes', async (month: number, id): Promise<void> => {
  await actOn('charge', chargeMonth, month)
  await start(box.ref(uniqueId() + '-' + month))
  await sleep('month', '30d')
  return tail(boxes.ref(id), month + 1)
})

// snippet: patched
const order = workflow('order', async (cents: number) => {
  if (await patched('screening')) {
    if (!(await actOn('screen', screen, cents))) return 'rejected'
  }
  return await actOn('charge', chargeCard, cents)
})
// end of snippet

export async function main(): Promise<void> {
  await play('trial', [trial], async () => {
    // snippet: start
    const run = await start(trial.ref('ann'), 'ann@example.org')
    // end of snippet
    await advance('11d')
    const eventId = 'e1'
    // snippet: offer
    await offer(trial.ref('ann'), 'paid', 'pro', { key: eventId })
    // end of snippet
    console.log(await run.result())
  })
  await play('branches', [cheapest], async () => console.log(await cheapest.ref('1')(['post', 'ups'])))
  await play('auction', [auction], async () => {
    const run = await start(auction.ref('1'), 100)
    await offer(auction.ref('1'), 'bid', 300)
    await offer(auction.ref('1'), 'bid', 200)
    await advance('8d')
    console.log(await run.result())
  })
  await play('children', [shipAll, ship], async () => console.log((await shipAll.ref('1')(['p1', 'p2'])).join(', ')))
  await play('start-in-workflow', [fulfill, ship, welcome], async () => {
    for (const newRun of ['first', 'second']) console.log(await (await start(fulfill.ref('17'), 'ann', { newRun })).result())
  })
  await play('finally', [maintain, unlock], () => start(maintain.ref('1'), 'users'))
  await play('clean-up', [preview], async () => {
    const run = await start(preview.ref('1'), 'pr-7')
    await advance('1h')
    await run.cancel('merged')
  })
  await play('monthly', [monthly, credit], async () => {
    const run = await start(monthly.ref('ann'), 1)
    await advance('45d')
    await run.cancel('quit')
  })
  await play('rounds', [boxes, box], async () => {
    const run = await start(boxes.ref('ann'), 1)
    await advance('75d')
    await run.cancel('quit')
  })
  await play('start in a method', [PostOffice, ship], async () => console.log(await PostOffice.ref('1').send('17')))
  await play('patched', [order], () => start(order.ref('1'), 2500))
}
