// explore and the embedded engine under the fake timers of vitest.

import { act, backoff, close, serve, sleep, start, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { expect, test, vi } from 'vitest'

const trial = workflow('trial', async (time) => {
  await sleep('trial', time)
  return act('charge', () => 'charged', backoff({ timeout: '1m' }))
})

test('a workflow runs under fake timers', { timeout: 120_000 }, async () => {
  vi.useFakeTimers()
  await explore([trial], async () => {
    const run = await start(trial.ref('ann'), '14d')
    await advance('15d')
    expect(await run.result()).toBe('charged')
  }, { failures: 1 })
  await serve(trial)
  expect(await trial.ref('bob')(1)).toBe('charged')
  await close()
})
