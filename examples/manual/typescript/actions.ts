// The snippets of the guides to actions, retries and agents.

import { actOn, backoff, Failure, readStep, retry, savedProgress, saveProgress, start, tryToken, undo, undoFunction, undoneProgress, workflow } from 'pawl'
import { advance } from 'pawl/testing'
import { agency, askModel, bank, Busy, chargeCard, copyBatch, play, runTool, savePrice, saying, stopRendering, submitAndPoll } from './partners.js'

// snippet: saga
const unbook = undoFunction('unbook', (_item: string, key) => agency.cancel(key))

const trip = workflow('trip', async (items: string[]) => { // host both: serve(trip, unbook)
  for (const item of items) {
    // If this throws a Failure, the run fails and Pawl undoes the earlier bookings.
    await actOn('book', agency.book, item, undo(unbook))
  }
  return 'booked'
})

// snippet: declared-error
class Declined extends Failure {
  static holdsForKey = true // the bank gives the same answer for the same key
}

async function charge(card: string, key: string): Promise<string> {
  const status = await bank.post(card, key) // Pawl retries after a network error
  if (status === 402) throw new Declined('the card is declined') // a declared error: no charge, and no retry
  if (status !== 200) throw new Error(`the bank answers ${status}`) // Pawl retries
  return `paid by ${card}`
}
// end of snippet

export { Declined }

const refund = undoFunction('refund', saying('refund'))

const pay = workflow('pay', async () => {
  // snippet: second-card
  try {
    return await actOn('charge', charge, 'visa', undo(refund))
  } catch (e) {
    if (!(e instanceof Declined)) throw e
    return await actOn('charge', charge, 'amex', undo(refund))
  }
  // end of snippet
})

// snippet: policy
const bounded = backoff({ attempts: 8, first: '1s', on: e => e instanceof Busy })

const collect = workflow('collect', async (cents: number) => {
  return await actOn('charge', chargeCard, cents, bounded)
})

// snippet: try-token
const setPrice = (cents: number) => savePrice(cents, tryToken())

const reprice = workflow('reprice', async (cents: number) => {
  await actOn('set', setPrice, cents, backoff({ timeout: '5s' }))
})

// snippet: progress
async function copyRows(file: string): Promise<number> {
  let row = savedProgress<number>() ?? 0
  for (let more = true; more; saveProgress(row)) {
    [row, more] = await copyBatch(file, row)
  }
  return row
}

const load = workflow('load', async (file: string) => {
  return await actOn('copy', copyRows, file, backoff({ progressTimeout: '1m' }))
})

// snippet: stop-job
const stopJob = undoFunction('stop-job', async () => {
  const job = undoneProgress<string>()
  if (job) await stopRendering(job)
})

const makeVideo = workflow('video', async (video: string) => {
  return await actOn('render', submitAndPoll, video, undo(stopJob))
})

// snippet: retried
const insist = workflow('insist', async (card: string) => {
  try {
    return await actOn('charge', charge, card)
  } catch (e) {
    throw e instanceof Declined ? retry(e) : e
  }
}, { retried: backoff({ attempts: 3, first: '1h', max: '1d' }) })

// snippet: agent
const agent = workflow('agent', async (task: string) => {
  let messages = [task]
  for (let round = 0; round < 20; round++) {
    const reply = await actOn('model', askModel, messages, readStep, backoff({ timeout: '2m' }))
    if (!reply.tool) return reply.text
    const result = await actOn('tool', runTool, reply.tool)
    messages = [...messages, reply.tool, result]
  }
  return 'too many rounds'
})
// end of snippet

export async function main(): Promise<void> {
  await play('saga', [trip, unbook], () => start(trip.ref('1'), ['flight', 'hotel', 'car']))
  await play('second card', [pay, refund], async () => console.log(await pay.ref('1')()))
  await play('policy', [collect], () => start(collect.ref('1'), 2500))
  await play('token', [reprice], () => reprice.ref('1')(900))
  await play('progress', [load], async () => console.log(await load.ref('1')('rows.csv')))
  await play('stop job', [makeVideo, stopJob], async () => {
    const run = await start(makeVideo.ref('1'), 'intro')
    await advance('90s')
    await run.cancel('enough')
  })
  await play('retried', [insist], async () => {
    const run = await start(insist.ref('1'), 'visa')
    await advance('90m')
    await run.cancel('enough')
  })
  await play('agent', [agent], async () => console.log(await agent.ref('1')('do I need a coat?')))
}
