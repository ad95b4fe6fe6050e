// The tests that tell an error in doubt from a refusal. The engine learns of them.

import { context } from '../running/context.js'
import { isInDoubt, isSureRefusal, type Failure } from '../wire/errors.js'
import { stepsOf } from '../wire/sources.js'

/**
 * Returns true if the action or request that threw this error may still have taken effect, for example because its response was lost.
 *
 * If the action has neither an undo nor a mark such as `repeatStep`, Pawl parks a workflow or a method that continues to another effect,
 * until an operator has settled the action. A call of this function tells Pawl that your code handles the doubt itself, so the code then continues.
 */
export function outcomeUnknown(e: unknown): boolean {
  const isUnknown = isInDoubt(e)
  if (isUnknown) noteTested(stepsOf(e))
  return isUnknown
}

/**
 * Returns true for a declared error: a `Failure`, or an instance of a class in the workflow's option `errors`. The action, call or run
 * definitely said no, so you can safely try an alternative, such as another card.
 *
 * ```ts
 * if (!isRefusal(e)) throw e // the first line of your catch block
 * ```
 *
 * It is false for a bug, for an error of Pawl such as a cancellation, and if the outcome is unknown. Unlike `instanceof Failure`,
 * it is false for `Expired` too. Like `outcomeUnknown`, it lets your code continue behind a doubt.
 */
export const isRefusal = (e: unknown): e is Failure => !outcomeUnknown(e) && isSureRefusal(e)

/** @internal Lets the calling code continue behind the doubts of some steps. */
export function noteTested(steps: string[] | undefined): void {
  const run = context.getStore()?.run
  if (steps && run && !run.over && run.link.counts(run)) run.link.send({ op: 'tested', run: run.message.run, steps })
}
