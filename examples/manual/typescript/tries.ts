// The snippets about the answers of partners.

import { act, actOn, atMostOnce, backoff, Failure, notDone, now, outcomeUnknown, workflow } from 'pawl'
import { Declined } from './actions.js'
import { play } from './partners.js'

// snippet: statuses
export class Rejected extends Failure {}

function checkStatus(status: number, retryAfter: string | null): void {
  if (status >= 200 && status < 300) return
  const text = `status ${status} from the partner`
  if (status === 402) throw new Declined(text)
  if ([400, 422].includes(status)) throw new Rejected(text)
  if ([401, 403, 429].includes(status)) {
    const seconds = /^\d+$/.test(retryAfter ?? '') ? Number(retryAfter) : 0
    throw notDone(text, `${Math.min(seconds, 3600)}s`)
  }
  throw new Error(text) // such as 409 or 503: it may have happened
}

// snippet: not-done
async function sendPost(text: string): Promise<string> {
  const status = await network.post(text)
  if (status === 401 || status === 429) throw notDone(`status ${status}`) // certainly no effect: Pawl retries
  if (status === 400) throw new Rejected('the text is invalid') // a declared error: no retry
  if (status !== 200) throw new Error(`status ${status}`) // the request may have taken effect
  return 'posted'
}
// end of snippet

const share = workflow('share', (text: string) => actOn('post', sendPost, text, atMostOnce))

export { checkStatus }

let script: number[] = [] // the statuses of the next requests
const network = { post: async (_text: string): Promise<number> => script.shift()! }

/** Has the policy of the tutorials' mail. */
const notify = workflow('notify', async (retryAfter: string): Promise<string> => {
  const began = +now()
  try {
    await act('mail', async () => checkStatus(await network.post(''), retryAfter), backoff({ attempts: 8, first: '1m', max: '1h' }))
  } catch (e) {
    if (outcomeUnknown(e)) throw new Failure('in doubt')
    if (e instanceof Declined) return 'declined'
    if (e instanceof Rejected) return 'rejected'
    throw e
  }
  return +now() - began >= 3_600_000 ? 'sent after an hour or more' : 'sent'
})

async function answer(flow: typeof notify, input: string, ...statuses: number[]): Promise<void> {
  const name = statuses.join(' ')
  script = statuses
  console.log(`${name}:`, await flow.ref(name)(input).catch((e: Error) => e.message))
}

export async function main(): Promise<void> {
  await play('statuses', [notify], async () => {
    for (const statuses of [[201], [400], [401, 403, 429, 422], [409, 400], [500, 400], [503, 402], [409, 503, 200]]) await answer(notify, '', ...statuses)
    await answer(notify, 'Fri, 31 Dec 1999 23:59:59 GMT', 429, 204)
    await answer(notify, '3600', 429, 200)
    await answer(notify, '1', 429, 429, 429, 429, 429, 429, 429, 200)
  })
  await play('not done', [share], () => answer(share, 'Hello', 401, 429, 200))
}
