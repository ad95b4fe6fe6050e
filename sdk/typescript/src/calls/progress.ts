// The progress of a long action, with which its next try begins.

import { context, interruptionOf, type Try } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { present, received } from '../values/data.js'
import { hasRule } from '../wire/edition.js'
import { logOnce } from '../wire/logging.js'
import type { Fields } from '../wire/messages.js'

/** @internal */
export function runningTry(what: string): { run: Run; action: string; own: Try; cleansUp?: true } {
  const { run, action, try: own, cleansUp } = context.getStore()?.try?.continued ?? context.getStore() ?? {}
  if (!run || !action || !own) throw misuse('not_in_method', `${what} works only in an action: call it inside act`)
  return { run, action, own, cleansUp }
}

/** Returns the message that saves a value, and restarts the progressTimeout of the try. */
function saving(what: string, progress: unknown): [Fields, Run] {
  const { run, action, own } = runningTry(what)
  run.link.need('progress')
  const value = present('the progress', progress)
  own.progressed?.()
  return [{ op: 'progress', name: action, key: own.key, turn: own.turn, value }, run]
}

/** Throws the reason if the try has been told to stop. Edition 1 only logs that. */
function stopIfOver(what: string): void {
  const { run, own, cleansUp } = runningTry(what)
  const stop = [own.signal, interruptionOf(run, own, cleansUp)].find(signal => signal?.aborted)
  if (!stop) return
  if (!hasRule('progressStopsTry')) return logOnce('warn', `an action of ${run.name} saves progress after its try was told to stop: end its loop when signal() is aborted, or declare edition(3), in which ${what} throws`)
  own.listens = true
  throw stop.reason
}

/** The engine records the value of a try that is over too: it may be the id of a paid job. */
function send(message: Fields, run: Run): void {
  if (hasRule('progressStopsTry') ? run.link.counts(run) : !run.over) run.link.send({ ...message, run: run.message.run })
}

/**
 * In an action: records how far it has come, as data of at most 64 KiB. Its next try has the same key, and gets the value from
 * `savedProgress`. It waits for nothing, so a crash can lose the newest values: see `commitProgress`.
 *
 * After a cancel, a time-out of the try or a lost connection it sends the value, and then throws the reason of `signal()`, so that the
 * loop around it ends. No cancel reaches a try that runs to its answer, so give a long action with an undo a `progressTimeout`.
 *
 * An action that has saved progress has had an effect. So a Failure leaves it in doubt, with its undo, its key and its progress.
 */
export function saveProgress(progress: unknown): void {
  send(...saving('saveProgress', progress))
  stopIfOver('saveProgress')
}

/** Is `saveProgress`, but resolves when no crash can lose the value. */
export async function commitProgress(progress: unknown): Promise<void> {
  const [message, run] = saving('commitProgress', progress)
  if (run.over && hasRule('progressStopsTry')) send(message, run)
  else await run.link.value(message, run)
  stopIfOver('commitProgress')
}

/** In an action: returns the progress that its earlier tries have saved last, or undefined. */
export function savedProgress<T>(): T | undefined {
  return received('the progress', runningTry('savedProgress').own.saved) as T | undefined
}

/**
 * In an undo function, or in an action of another undo: returns the progress that the undone action has saved last, such as the id of
 * a job to stop. It is undefined if that action has saved nothing, or has returned a value. `savedProgress` has the undo's own progress.
 */
export function undoneProgress<T>(): T | undefined {
  const { run } = runningTry('undoneProgress')
  run.link.need('undone_progress')
  return received('the progress', run.message.progress) as T | undefined
}
