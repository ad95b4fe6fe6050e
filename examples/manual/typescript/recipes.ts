// The snippets of docs/recipes.md.

import {
  actOn, any, atMostOnce, backoff, delegate, Expired, limit, offer, outcomeUnknown, PawlError, readStep, receive, receiveBatch,
  refuseRequests, repeatStep, request, setLabel, sleep, start, tail, uniqueId, uuid, workflow,
} from 'pawl'
import * as partners from './recipepartners.js'
import { vault } from './recipepartners.js'
import { Rejected } from './tries.js'

// snippet: status
export const parcel = workflow('parcel', async (address: string) => {
  setLabel('stage', 'packing')
  await receive<boolean>('packed')
  setLabel('stage', 'shipping')
  await actOn('ship', partners.shipTo, address)
})

export async function onStatus(id: string): Promise<{ status: string; stage?: string } | undefined> {
  const [run] = await parcel.runs({ id })
  return run && { status: run.status, stage: run.labels.stage }
}

// snippet: pausable-sync
export const connector = workflow('connector', async (paused: boolean, account): Promise<void> => {
  const pause = receive<boolean>('pause')
  if (!paused) {
    const first = await any({ pause, child: delegate('sync', syncLoop.ref(uuid('child')), account) })
    if (first.error) throw first.error // the sync failed
  }
  return tail(connector.ref(account), await pause)
})

export const syncLoop = workflow('sync_loop', async (account: string, id): Promise<void> => {
  setLabel('account', account)
  await actOn('copy', partners.copyChanges, account, repeatStep, backoff({ timeout: '1h' }))
  await sleep('interval', '15m')
  return tail(syncLoop.ref(id), account)
})

export async function onSwitch(account: string, paused: boolean, clickId: string): Promise<void> {
  await offer(connector.ref(account), 'pause', paused, { key: clickId, orStart: true, nextRun: true })
}

export async function onSyncStatus(account: string): Promise<string> {
  const [run] = await syncLoop.runs({ labels: { account }, limit: 1 })
  return run?.status ?? 'not started'
}

// snippet: scheduled-post
type Post = { text: string; at: Date; withdrawn?: boolean }

export const publish = workflow('publish', async (post: Post, id): Promise<string> => {
  const edit = receive<Post>('edit')
  const first = await any({ edit, due: sleep('due', post.at) })
  if (first.name === 'edit') {
    const edited = await edit
    await edit.reply('saved')
    if (edited.withdrawn) return 'withdrawn'
    return tail(publish.ref(id), edited)
  }
  await refuseRequests('edit')
  return await actOn('post', partners.postText, post.text, atMostOnce, backoff({ timeout: '10s' }))
})

export async function onEdit(id: string, post: Post, clickId: string): Promise<string> {
  if ((await publish.runs({ id })).length === 0) return 'not found'
  try {
    return await request<string>(publish.ref(id), 'edit', post, { key: clickId, timeout: '10s' })
  } catch (e) {
    if (e instanceof PawlError && e.code === 'not_found') return 'too late'
    throw e
  }
}

// snippet: debounce
export const digest = workflow('digest', async (email: string) => {
  const notes = await receiveBatch<string>('note', { most: 100, quiet: '5m', longest: '1h' })
  await actOn('mail', partners.mail, [email, ...notes])
})

export async function onNote(email: string, note: string, noteId: string): Promise<void> {
  await offer(digest.ref(email), 'note', note, { key: noteId, orStart: email, nextRun: true })
}

// snippet: token-refresh
export const keepFresh = workflow('keep_fresh', async (waitMs: number, account): Promise<string> => {
  try {
    await receive<boolean>('login', { within: waitMs })
  } catch (e) {
    if (!(e instanceof Expired)) throw e
  }
  try {
    const lifetimeMs = await actOn('refresh', refresh, account, repeatStep)
    return tail(keepFresh.ref(account), lifetimeMs / 2)
  } catch (e) {
    if (!(e instanceof Rejected) && !outcomeUnknown(e)) throw e
    return await actOn('mail', partners.askToLogIn, account)
  }
})

async function refresh(account: string): Promise<number> {
  const old = await vault.load(account)
  const fresh = await partners.exchange(old.refreshToken)
  await vault.compareAndSwap(account, old, fresh)
  return fresh.lifetimeMs
}

export async function onLogin(account: string, loginId: string): Promise<void> { // the vault has the new tokens
  await offer(keepFresh.ref(account), 'login', true, { key: loginId, orStart: 60_000, nextRun: true })
}

// snippet: at-most-once
export const announce = workflow('announce', async (text: string) => {
  try {
    return await actOn('post', partners.postText, text, atMostOnce, backoff({ timeout: '10s' }))
  } catch (e) {
    if (!outcomeUnknown(e)) throw e
    return 'unconfirmed' // the post may or may not be online
  }
})

export async function onAnnounce(id: string, text: string): Promise<string> {
  const run = await start(announce.ref(id), text)
  return await run.result()
}

// snippet: special-machine
export const episode = workflow('episode', async (audio: string) => { // serve on the ordinary machines
  const transcript = await delegate('transcribe', transcribe.ref(uniqueId()), audio).wait()
  await actOn('mail', partners.mailTranscript, transcript)
})

export const transcribe = workflow('transcribe', async (audio: string) => { // serve only on those with a GPU
  const gpus = limit('gpus', { atOnce: 2 })
  return await actOn('model', partners.runModel, audio, gpus, readStep, backoff({ timeout: '1h' }))
})

export async function onRecording(id: string, audio: string): Promise<void> {
  await start(episode.ref(id), audio)
}

// snippet: fallback
export const alert = workflow('alert', async (text: string) => {
  try {
    return await actOn('primary', partners.sendByPrimary, text, atMostOnce, backoff({ attempts: 3, timeout: '10s' }))
  } catch (e) {
    if (outcomeUnknown(e)) throw e
    return await actOn('fallback', partners.sendByFallback, text, atMostOnce, backoff({ timeout: '10s' }))
  }
})

export async function onAlert(id: string, text: string): Promise<void> {
  await start(alert.ref(id), text)
}
// end of snippet
