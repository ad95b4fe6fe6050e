// The services that the recipes call.

import { advance } from 'pawl/testing'
import { checkStatus } from './tries.js'

type Grant = { refreshToken: string; lifetimeMs: number }

export const outside = {
  effects: [] as string[],
  statuses: [] as number[], // of the next requests; then 200
  refreshToken: '', // the only token that the provider accepts
  grants: new Map<string, Grant>(),
}

/** Returns an action that has its effect in each attempt, even if the status is 503. */
const partner = (verb: string) => async (text: string): Promise<string> => {
  const status = outside.statuses.shift() ?? 200
  if (status < 400 || status >= 500) outside.effects.push(`${verb} ${text}`)
  checkStatus(status, '60')
  return 'sent'
}

export const shipTo = partner('ship to')
export const askToLogIn = partner('ask to log in:')
export const mailTranscript = partner('mail')
export const postText = partner('post')
export const sendByPrimary = partner('primary')
export const sendByFallback = partner('fallback')

export const mail = (lines: string[]): Promise<string> => partner('mail')(lines.join(', '))
export const runModel = async (audio: string): Promise<string> => `words of ${audio}`

export async function copyChanges(account: string): Promise<void> {
  outside.effects.push(`copy ${account}`)
  await advance('5m')
}

/** Accepts each refresh token once. */
export async function exchange(refreshToken: string): Promise<Grant> {
  checkStatus(refreshToken === outside.refreshToken ? 200 : 400, null)
  outside.refreshToken += '+'
  outside.effects.push('refresh')
  return { refreshToken: outside.refreshToken, lifetimeMs: 3_600_000 }
}

export const vault = {
  load: async (account: string): Promise<Grant> => outside.grants.get(account)!,
  async compareAndSwap(account: string, old: Grant, fresh: Grant): Promise<void> {
    if (outside.grants.get(account) === old) outside.grants.set(account, fresh)
  },
}
