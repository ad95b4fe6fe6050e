// The running tool or callback, and its key.

import { AsyncLocalStorage } from 'node:async_hooks'
import { context } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import * as stored from '../values/storedtexts.js'
import type { Journal } from './journal.js'
import { Memory } from './memory.js'

/** @internal Adds a number to a name that has come before. */
export function counted(counts: Map<string, number>, name: string): string {
  const count = (counts.get(name) ?? 0) + 1
  counts.set(name, count)
  return count > 1 ? `${name} ${count}` : name
}

/** @internal One execution of a tool or a callback. The path is empty unless the step is nested. */
export class Step {
  readonly memory = new Memory() // of the nested steps
  readonly runs = new Map<string, number>() // counts the nested agents, by the digests of their prompts
  isLasting = false // it has taken its key or run an agent, so it must not run again
  strayKeys = 0

  /** `openKey` is that of an earlier call of the same tool with the same input, which is in doubt. */
  constructor(readonly journal: Journal, readonly path: string, readonly openKey?: string) {}

  get key(): string {
    return this.openKey ?? this.journal.keyOf(this.path)
  }
}

/** @internal `stray` is set in a tool of an agent that runs inside the step without `durable`. */
export const runningStep = new AsyncLocalStorage<{ step: Step; stray?: { path?: string } }>()

/**
 * Returns the idempotency key of the running tool or callback of a `durable` agent. Send it to your provider with the request.
 *
 * The key is the same in every attempt, also after a crash, so the provider can recognize a retry. Anywhere else, `toolKey` throws.
 */
export function toolKey(): string {
  const { step, stray } = runningStep.getStore() ?? {}
  if (!step) throw misuse('not_in_method', 'toolKey works only in the tools and the recorded callbacks of a durable agent. This code runs again in each replay: put its effect in act')
  step.isLasting = step.journal.keyWasRead = true
  if (!stray) return step.key
  stray.path ??= `${step.path}/stray ${++step.strayKeys}`
  const run = context.getStore()?.run
  run?.complain('bad_method', stored.keyInSubAgent)
  if (run?.mistake) throw run.mistake // before the effect, since the fixed code has another key
  return step.journal.keyOf(stray.path)
}
