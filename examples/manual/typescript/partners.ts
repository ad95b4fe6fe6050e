// The services that the snippets call, and the stage on which they run.

import { backoff, commitProgress, defaultPolicy, Failure, PawlError, retry, type Invocation } from 'pawl'
import { advance, explore } from 'pawl/testing'

defaultPolicy(backoff({ timeout: '10s' }))

/** Runs a scene once, on an engine of its own. */
export async function play(name: string, hosted: Parameters<typeof explore>[0], scene: () => Promise<unknown>): Promise<void> {
  console.log('#', name)
  await explore(hosted, () => scene().then(() => advance()), { failures: 0 })
}

export async function sayIfCanceled(run: Invocation<unknown>): Promise<void> {
  await run.result().catch((e: unknown) => console.log(e instanceof PawlError && e.code))
}

export const saying = (verb: string) => async (input: string | number): Promise<string> => {
  console.log(verb, input)
  return `${verb} ${input}`
}

export const remind = saying('remind')
export const lock = saying('lock')
export const migrate = saying('migrate')
export const createServer = saying('create')
export const deleteServer = saying('delete')
export const sendReport = saying('report')
export const chargeMonth = saying('charge month')
export const chargeCard = saying('charge')
export const runTool = saying('run')

export class Busy extends Error {}

export const quote = async (carrier: string): Promise<number> => 100 * carrier.length
export const screen = async (_cents: number): Promise<boolean> => true
export const complete = async (prompt: string): Promise<string> => prompt.toUpperCase()
export const copyBatch = async (_file: string, row: number): Promise<[number, boolean]> => [row + 100, row + 100 < 300]
export const askModel = async (messages: string[]): Promise<{ text?: string; tool?: string }> => (messages.length === 1 ? { tool: 'weather' } : { text: 'sunny' })

export async function savePrice(cents: number, token: string): Promise<void> {
  console.log(`price ${cents} with a token of ${token.length} characters`)
}

export const stopRendering = saying('stop')

/** Stands for an action whose job never ends. */
export async function submitAndPoll(video: string): Promise<string> {
  await commitProgress(`job of ${video}`)
  throw retry('not done', '1m')
}

export async function streamModel(prompt: string, onWord: (word: string) => void): Promise<string> {
  onWord(prompt)
  return prompt.toUpperCase()
}

const booked = new Map<string, string>()

/** Has no cars. */
export const agency = {
  async book(item: string, key: string): Promise<string> {
    if (item === 'car') throw new Failure('no car')
    booked.set(key, item)
    return saying('book')(item)
  },
  cancel: (key: string): Promise<string> => saying('cancel')(booked.get(key)!),
}

/** Declines one card. */
export const bank = {
  async post(card: string, _key: string): Promise<number> {
    console.log('try', card)
    return card === 'visa' ? 402 : 200
  },
}
