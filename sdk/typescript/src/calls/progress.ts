// The progress of a long action, with which its next attempt begins.

import { context, interruptionOf, type Try } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { present, received } from '../values/data.js'
import type { Fields } from '../wire/messages.js'

/** @internal */
export function runningTry(what: string): { run: Run; action: string; own: Try; cleansUp?: true } {
  const { run, action, try: own, cleansUp } = context.getStore()?.try?.continued ?? context.getStore() ?? {}
  if (!run || !action || !own) throw misuse('not_in_method', `${what} works only in an action: call it inside act`)
  return { run, action, own, cleansUp }
}

/** Returns the message that saves a value, and restarts the progressTimeout of the attempt. */
function saving(what: string, progress: unknown): [Fields, Run] {
  const { run, action, own } = runningTry(what)
  const value = present('the progress', progress)
  if (own.finishesUntilProgress) own.finishes = false
  own.limit.progressed()
  return [{ op: 'progress', name: action, key: own.key, turn: own.turn, value }, run]
}

/** Throws the reason if the attempt has been told to stop. */
function stopIfOver(what: string): void {
  const { run, own, cleansUp } = runningTry(what)
  const stop = [own.limit.signal, interruptionOf(run, own, cleansUp)].find(signal => signal.aborted)
  if (!stop) return
  own.listens = true
  throw stop.reason
}

/** The engine records the value of an attempt that is over too: it may be the id of a paid job. */
function send(message: Fields, run: Run): void {
  if (run.link.counts(run)) run.link.send({ ...message, run: run.message.run })
}

/**
 * In a long action: saves a checkpoint (heartbeat), so that a retry can continue from there. The next attempt has the same idempotency key,
 * and reads the value with `savedProgress`. The value must be data of at most 64 KiB.
 *
 * It does not wait, so a crash can lose the latest values. Use `commitProgress` for a value that must not be lost.
 *
 * After a cancellation, a timeout or a lost connection, it still sends the value, and then throws the reason of `signal()`, which ends your
 * loop. An action with an undo and a `timeout` is not interrupted by a cancellation, so give a long one a `progressTimeout` instead.
 *
 * Saved progress shows that the action had an effect. So if it later throws a `Failure`, the action is in doubt (it may or may not have
 * taken effect), and keeps its undo, its key and its progress.
 */
export function saveProgress(progress: unknown): void {
  send(...saving('saveProgress', progress))
  stopIfOver('saveProgress')
}

/** Like `saveProgress`, but resolves only when no crash can lose the value. Use it for the id of a job that you must not start twice. */
export async function commitProgress(progress: unknown): Promise<void> {
  const [message, run] = saving('commitProgress', progress)
  if (run.over) send(message, run)
  else await run.link.value(message, run)
  stopIfOver('commitProgress')
}

/** In an action: returns the last value that an earlier attempt passed to `saveProgress` or `commitProgress`, or undefined if there is none. */
export function savedProgress<T>(): T | undefined {
  return received('the progress', runningTry('savedProgress').own.saved) as T | undefined
}

/**
 * In an undo function, or in an action of an undo method: returns the last progress of the action that is being undone, such as the id of a
 * job to stop.
 *
 * It is undefined if that action saved nothing or returned a value. For the undo's own progress, use `savedProgress`.
 */
export function undoneProgress<T>(): T | undefined {
  const { run } = runningTry('undoneProgress')
  return received('the progress', run.message.progress) as T | undefined
}
