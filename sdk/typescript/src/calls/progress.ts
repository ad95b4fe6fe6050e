// The progress of a long action, with which its next try begins.

import { context, type Try } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { present, received } from '../values/data.js'
import type { Fields } from '../wire/messages.js'

function runningTry(what: string): { run: Run; action: string; own: Try } {
  const { run, action, try: own } = context.getStore()?.try?.continued ?? context.getStore() ?? {}
  if (!run || !action || !own) throw misuse('not_in_method', `${what} works only in an action: call it inside act`)
  return { run, action, own }
}

/** Returns the message that saves a value, and restarts the progressTimeout of the try. */
function saving(what: string, progress: unknown): [Fields, Run] {
  const { run, action, own } = runningTry(what)
  run.link.need('progress')
  const value = present('the progress', progress)
  own.progressed?.()
  return [{ op: 'progress', name: action, key: own.key, turn: own.turn, value }, run]
}

/**
 * In an action: records how far it has come, as data of at most 64 KiB. Its next try has the same key, and gets the value from
 * `savedProgress`. It waits for nothing, so a crash can lose the newest values: see `commitProgress`.
 *
 * An action that has saved progress has had an effect. So a Failure leaves it in doubt, with its undo, its key and its progress.
 */
export function saveProgress(progress: unknown): void {
  const [message, run] = saving('saveProgress', progress)
  if (!run.over) run.link.send({ ...message, run: run.message.run })
}

/** Is `saveProgress`, but resolves when no crash can lose the value. */
export async function commitProgress(progress: unknown): Promise<void> {
  const [message, run] = saving('commitProgress', progress)
  await run.link.value(message, run)
}

/** In an action: returns the progress that its earlier tries have saved last, or undefined. */
export function savedProgress<T>(): T | undefined {
  return received('the progress', runningTry('savedProgress').own.saved) as T | undefined
}
