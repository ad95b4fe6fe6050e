// Tells the engine when the code of a workflow can only continue with the end of a step.

import { createHook } from 'node:async_hooks'
import { context } from './context.js'
import type { Timer } from './replay.js'
import type { Run } from './run.js'
import { noteTimer } from './slips.js'
import { clearInterval, setImmediate, setInterval } from '../wire/timers.js'

/** Gives each run the timers that its code starts outside of actions. It is enabled by the first run of a workflow. */
export const timerHook = createHook({
  init: function init(_id: number, type: string, _trigger: number, resource: object): void {
    if (type !== 'Timeout' && type !== 'Immediate') return
    const c = context.getStore()
    if (!c?.action) c?.run?.replay?.addTimer(resource as Timer)
    if (type === 'Timeout') noteTimer(init)
  },
  trackPromises: false,
})

/** Answers the engine's idle, after the promises of the run have done all that they can. */
export function confirmIdle(run: Run): void {
  setImmediate(() => {
    if (run.stage === 'running') answer(run)
    else if (run.replay) setImmediate(answer, run) // the end of the run goes first, unless the run still waits for open work
  })
}

function answer(run: Run): void {
  if (run.ended || !run.link.counts(run)) return
  if (run.replay?.validating) return void run.replay.validating.then(() => confirmIdle(run))
  const stay = run.replay?.hasTimer || undefined
  if (stay) run.replay!.ahead.answers = []
  if (run.link.takeAhead(run)) return confirmIdle(run)
  run.link.send({ op: 'idle', run: run.message.run, stay })
  if (!stay) return void staying.delete(run)
  staying.add(run)
  poll ??= setInterval(releaseRuns, pollMillis).unref()
}

/** The runs whose last answer was `stay`. A timer may end without a step, and Node has no cheap event for that. */
const staying = new Set<Run>()
const pollMillis = 250
let poll: NodeJS.Timeout | undefined

function releaseRuns(): void {
  for (const run of staying) {
    if (!run.over && run.replay!.hasTimer) continue
    staying.delete(run)
    run.link.request({ op: 'abandon' }, run).catch(() => {}) // it abandons nothing, but the engine asks again before each answer
  }
  if (staying.size > 0) return
  clearInterval(poll)
  poll = undefined
}
