// The test for an error in doubt, of which the engine learns.

import { context } from '../running/context.js'
import { isInDoubt } from '../wire/errors.js'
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

/** @internal Lets the calling code continue behind the doubts of some steps. */
export function noteTested(steps: string[] | undefined): void {
  const run = context.getStore()?.run
  if (steps && run && !run.over && run.link.counts(run)) run.link.send({ op: 'tested', run: run.message.run, steps })
}
