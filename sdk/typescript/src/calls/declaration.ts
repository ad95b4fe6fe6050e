// What becomes of a step when a workflow goes back over it.

import type { Run } from '../running/run.js'

/**
 * An option of `act`, `actOn`, `once` and `delegate` for a step without an undo: `actOn('lock', take, door, repeatStep)`.
 *
 * It counts in a redo, when a parent retries its child, and when a run goes on after a `cleanUp`. Without a declaration
 * Pawl cannot know whether the step has to happen again, and asks an operator.
 */
export class Declaration {
  /** An older engine may ignore a hint. */
  constructor(readonly word: 'read' | 'repeat' | 'keep' | 'callback', readonly isHint = false) {}
}

/** The step has no effect, like a query. A redo repeats it. A retry keeps its result. */
export const readStep: Declaration = new Declaration('read')
/** The step is safe to repeat, like a lock or a setting. It runs again with a new key. */
export const repeatStep: Declaration = new Declaration('repeat')
/** The step must not happen twice, like a mail or a payout. It keeps its result. */
export const keepStep: Declaration = new Declaration('keep')

/** @internal The call of a model by an agent. */
export const readHint = new Declaration('read', true)
/** @internal No cancel reaches the callback of an agent, although it is no clean-up. */
export const callbackHint = new Declaration('callback', true)

/** @internal Returns the member `declared` of a step. */
export function declaredOf(run: Run, declaration: Declaration | undefined): string | undefined {
  if (declaration && !declaration.isHint) run.link.need('declare')
  return declaration?.word
}
