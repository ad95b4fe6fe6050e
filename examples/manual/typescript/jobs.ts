// The snippets for jobs, which run on a real engine.

import { close, offer, receive, serve, start, workflow } from 'pawl'
import { trial } from './workflows.js'

const invoice = workflow('invoice', () => receive<boolean>('paid'))

async function job(): Promise<void> {
  // snippet: job
  await start(trial.ref('bo'), 'bo@example.org') // a client needs no serve
  await close()
  // end of snippet
}

// snippet: every-run
async function reconcile(since: Date, until: Date, limit: number): Promise<void> {
  const page = await invoice.page({ since, until, by: 'created', limit })
  if (page.next) {
    const middle = new Date((since.getTime() + until.getTime()) / 2)
    await reconcile(since, middle, limit)
    return await reconcile(middle, until, limit)
  }
  for (const run of page.runs) await compareWithBooks(run.id, run.status)
}
// end of snippet

const compared: string[] = []

/** Ends the oldest open run, which so moves to the first page. */
async function compareWithBooks(id: string, _status: string): Promise<void> {
  const oldest = invoice.ref(`${compared.length}`)
  compared.push(id)
  await offer(oldest, 'paid', true)
  await oldest()
}

export async function main(): Promise<void> {
  console.log('# job')
  await job()
  for (const run of await trial.runs({ id: 'bo' })) console.log(run.id, run.status)

  console.log('# every-run')
  await serve(invoice)
  const since = new Date(Date.now() - 1000)
  for (let id = 0; id < 60; id++) await start(invoice.ref(`${id}`))
  await reconcile(since, new Date(Date.now() + 1000), 20)
  console.log(`${compared.length} comparisons of ${new Set(compared).size} runs`)
  await close()
}
