// Runs the recipes. An exploration fails if it leaves a run parked.

import assert from 'node:assert/strict'
import { now, offer, start } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { play } from './partners.js'
import { outside } from './recipepartners.js'
import * as recipes from './recipes.js'

/** Plays a scene without failures, and prints its effects after another hour. */
const playRecipe: typeof play = (name, hosted, scene) => play(name, hosted, async () => {
  outside.effects = []
  await scene()
  await advance('1h')
  console.log(outside.effects.join('; '))
})

const inHours = (hours: number): Date => new Date(+now() + hours * 3_600_000)

async function readStatus(): Promise<void> {
  assert.equal(await recipes.onStatus('17'), undefined)
  const run = await start(recipes.parcel.ref('17'), 'Oslo')
  await advance('1h')
  console.log(...Object.values((await recipes.onStatus('17'))!))
  await offer(recipes.parcel.ref('17'), 'packed', true)
  await run.result()
  console.log(...Object.values((await recipes.onStatus('17'))!))
}

async function pauseAndResume(): Promise<void> {
  await recipes.onSwitch('ann', false, 'start')
  await advance('1m')
  await recipes.onSwitch('ann', true, 'pause')
  await recipes.onSwitch('ann', false, 'resume')
  await advance('32m')
  await recipes.onSwitch('ann', true, 'second pause')
  await recipes.onSwitch('ann', true, 'double click')
}

async function readSyncStatus(): Promise<void> {
  await recipes.onSwitch('ann', false, 'start')
  await advance('10m')
  console.log(`${await recipes.onSyncStatus('ann')}, ${await recipes.onSyncStatus('bo')}`)
  await recipes.onSwitch('ann', true, 'pause')
  await advance('1m')
  console.log(await recipes.onSyncStatus('ann'))
}

async function withdrawPost(): Promise<void> {
  const at = inHours(0.5)
  await start(recipes.publish.ref('p12'), { text: 'regretted', at })
  console.log(await recipes.onEdit('p1', { text: 'stray', at }, 'c1'))
  await start(recipes.publish.ref('p1'), { text: 'kept', at })
  console.log(await recipes.onEdit('p12', { text: '', at, withdrawn: true }, 'c2'))
}

async function editPost(): Promise<void> {
  outside.statuses = [429]
  await start(recipes.publish.ref('p1'), { text: 'draft', at: inHours(1) })
  console.log(await recipes.onEdit('p1', { text: 'later', at: inHours(24) }, 'c1'))
  await advance('2h')
  console.log(await recipes.onEdit('p1', { text: 'at once', at: now() }, 'c2'))
  await advance('1s')
  console.log(await recipes.onEdit('p1', { text: 'during the post', at: now() }, 'c3'), `with ${outside.effects.length} posts`)
  await advance('2d')
  console.log(await recipes.onEdit('p1', { text: 'after the post', at: now() }, 'c4'))
}

async function sendNotes(): Promise<void> {
  for (const notes of ['abb', 'c']) {
    for (const note of notes) await recipes.onNote('ann@example.org', note, note)
    await advance('10m')
  }
}

async function logInAndRevoke(): Promise<void> {
  for (const loginId of ['first', 'second']) {
    outside.refreshToken = loginId
    outside.grants.set('ann', { refreshToken: loginId, lifetimeMs: 3_600_000 })
    await recipes.onLogin('ann', loginId)
    await advance('45m')
    outside.refreshToken = 'revoked'
    await advance('1h')
  }
}

async function sendAlerts(): Promise<void> {
  outside.statuses = [429, 200, 400, 200, 429, 429, 429]
  for (const text of ['accepted', 'rejected', 'throttled']) {
    await recipes.onAlert(text, text)
    await advance('1h')
  }
}

export async function main(): Promise<void> {
  await playRecipe('status', [recipes.parcel], readStatus)
  await playRecipe('pausable sync', [recipes.connector, recipes.syncLoop], pauseAndResume)
  await playRecipe('sync status', [recipes.connector, recipes.syncLoop], readSyncStatus)
  await playRecipe('withdrawn post', [recipes.publish], withdrawPost)
  await playRecipe('scheduled post', [recipes.publish], editPost)
  await playRecipe('debounce', [recipes.digest], sendNotes)
  await playRecipe('token refresh', [recipes.keepFresh], logInAndRevoke)
  await playRecipe('at most once', [recipes.announce], async () => {
    outside.statuses = [401, 429]
    console.log(await recipes.onAnnounce('a1', 'Hello'), await recipes.onAnnounce('a1', 'Hello'))
  })
  await play('unconfirmed', [recipes.announce], async () => {
    outside.statuses = [503]
    console.log(await recipes.onAnnounce('a1', 'Hello'))
  })
  await playRecipe('special machine', [recipes.episode, recipes.transcribe], () => recipes.onRecording('e1', 'intro.mp3'))
  await playRecipe('fallback', [recipes.alert], sendAlerts)
  for (const send of [recipes.onAnnounce, recipes.onAlert]) {
    await explore([recipes.announce, recipes.alert], async () => {
      outside.effects = []
      outside.statuses = [429]
      await send('a1', 'Hello')
      await advance('1h')
      assert.ok(outside.effects.length <= 1, 'sent twice')
    }, { failures: 1, lostAnswers: 1 })
  }
}
