// The snippets of the guides to cancellation, limits, schedules and testing.

import assert from 'node:assert/strict'
import { actOn, backoff, cancelRun, limit, receive, schedule, sleep, start, undo, undoFunction, unschedule, withLabel, workflow } from 'pawl'
import { backfillSchedule, pauseSchedule, schedules, triggerSchedule, unpauseSchedule } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { chargeCard, complete, play, sayIfCanceled, saying, sendReport } from './partners.js'

const refund = undoFunction('refund', saying('refund'))

// snippet: checkout
const checkout = workflow('checkout', async (cents: number) => {
  await actOn('charge', chargeCard, cents, undo(refund))
  return await receive<string>('shipped') // a cancellation ends this wait
})

// snippet: limit
const bankLimit = limit('bank', { atOnce: 10 })

const bill = workflow('bill', async (cents: number) => {
  return await actOn('charge', chargeCard, cents, bankLimit)
})

// snippet: costs
const model = limit('model', { atOnce: 50, rate: 500, per: '1m' })
const tokens = limit('tokens', { share: 'tenant', rateEach: 90_000, per: '1m' })

const summarize = workflow('summarize', async (text: string) => {
  return await actOn('reply', complete, text, model, tokens.cost(Math.ceil(text.length / 4)), backoff({ timeout: '2m' }))
})

// snippet: limited
const render = workflow('render', async (film: string) => {
  return await actOn('encode', complete, film, backoff({ timeout: '1h' }))
}, { limit: limit('render', { atOnce: 4 }) })

// snippet: places
const claim = workflow('claim', async (_cents: number) => {
  return await receive<string>('verdict') // the run keeps its slot while it waits
}, { limitRuns: limit('claims', { share: 'tenant', each: 3 }) })

// snippet: report
const report = workflow('report', async (currency: string) => {
  return await actOn('send', sendReport, currency)
})

// snippet: explore
const charges = new Map<string, number>() // a fake bank: cents by idempotency key
const charge = async (cents: number, key: string) => void charges.set(key, cents)

const subscribe = workflow('subscribe', async (cents: number) => {
  await sleep('trial', '3d')
  await actOn('charge', charge, cents)
})

async function testChargedOnce(): Promise<void> { // in a test of any runner
  await explore([subscribe], async () => {
    charges.clear()
    await start(subscribe.ref('ann'), 900)
    await advance('4d')
    assert.equal(charges.size, 1)
  })
}
// end of snippet

export async function main(): Promise<void> {
  await play('cancel', [checkout, refund], async () => {
    const run = await start(checkout.ref('17'), 2500)
    await advance()
    // snippet: cancel
    const found = await cancelRun(checkout.ref('17'), 'the customer has withdrawn the order')
    // end of snippet
    assert.ok(found)
    await advance()
    await sayIfCanceled(run)
  })
  await play('deadline', [checkout, refund], async () => {
    // snippet: deadline
    const run = await start(checkout.ref('17'), 2500, { within: '5m' })
    // end of snippet
    await advance('1h')
    await sayIfCanceled(run)
  })
  await play('limit', [bill], () => start(bill.ref('1'), 2500))
  await play('tenants', [summarize], async () => {
    const text = 'a long text'
    // snippet: tenant
    const run = await withLabel('tenant', 'acme', () => start(summarize.ref('doc-7'), text))
    // end of snippet
    console.log(await run.result())
  })
  await play('limited', [render], async () => console.log(await render.ref('1')('film')))
  await play('places', [claim], async () => {
    for (const id of '1234') {
      await withLabel('tenant', 'acme', () => start(claim.ref(id), 2500))
      await advance()
    }
    for (const run of await claim.runs({ status: 'queued' })) console.log(run.id)
  })
  await play('schedule', [report], async () => {
    // snippet: report
    // At each start of the program:
    await schedule('nightly', { cron: '0 2 * * *', zone: 'Europe/Vienna' }, report.ref('sales'), 'EUR')
    // end of snippet
    await advance('1d')
    await unschedule('nightly', report.ref('sales'))
  })
  await play('schedules of tenants', [report], tendSchedules)
  await testChargedOnce()
}

async function tendSchedules() {
  // snippet: tenant-schedules
  const acme = report.ref('acme')
  await schedule('nightly', { cron: '0 2 * * *', within: '1h' }, acme, 'USD')

  await pauseSchedule('nightly', acme)
  for (const s of await schedules(acme)) { // for all tenants, use schedules(report)
    if (s.paused) console.log(s.name, 'is paused')
  }
  await unpauseSchedule('nightly', acme)
  const run = await triggerSchedule('nightly', acme, { key: 'click-17' })
  // end of snippet
  await report.steps(run)
  const [friday, monday] = [new Date('1999-04-30'), new Date('1999-05-03')]
  // snippet: backfill
  const { started, found } = await backfillSchedule('nightly', acme, friday, monday)
  // end of snippet
  await advance()
  console.log(`${started.length} started, ${found.length} found`)
  await unschedule('nightly', acme)
}
