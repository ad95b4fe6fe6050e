// What becomes of a step when a workflow goes back over it.

import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { hasRule } from '../wire/edition.js'
import type { Fields } from '../wire/messages.js'

/**
 * An option of `act`, `actOn`, `once` and `delegate` for a step without an undo: `actOn('lock', take, door, repeatStep)`.
 *
 * It counts in a redo, when a parent retries its child, and when a run continues after a `cleanUp`. Without a declaration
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

/**
 * An option of an action whose partner takes no idempotency key: `actOn('post', post, text, atMostOnce)`. It implies `keepStep`, and needs edition 2 or 3.
 *
 * Only `notDone` or an operator's settlement leads to a second try. After a crash or a try without an answer, the action throws an error for
 * which `outcomeUnknown` is true. If that error escapes from a workflow, the run is parked for a settlement.
 */
export const atMostOnce: Declaration = new Declaration('keep')

/** @internal The call of a model by an agent. */
export const readHint = new Declaration('read', true)
/** @internal No cancel reaches the callback of an agent, although it is no clean-up. */
export const callbackHint = new Declaration('callback', true)

/** @internal Returns the member `declared` of a step. */
export function declaredOf(run: Run, declaration: Declaration | undefined): string | undefined {
  if (declaration === atMostOnce) throw misuse('bad_method', 'atMostOnce is only for an action: give it to the action that calls the partner, and keepStep to this step')
  if (declaration && !declaration.isHint) run.link.need('declare')
  return declaration?.word
}

/** @internal Returns the members of an `act` for its declarations. */
export function declaredOfAction(run: Run, name: string, declarations: Declaration[]): Fields {
  const isAtMostOnce = declarations.includes(atMostOnce)
  if (isAtMostOnce ? declarations.some(d => d.word !== 'keep') : declarations.length > 1) {
    throw new TypeError(`the action "${name}" can have one of readStep, repeatStep and keepStep, which atMostOnce implies`)
  }
  if (!isAtMostOnce) return { declared: declaredOf(run, declarations[0]) }
  if (!hasRule('atMostOnce')) throw misuse('bad_method', `the action "${name}" is atMostOnce, which edition 1 lacks: declare edition(3)`)
  run.link.need('tries')
  return { at_most_once: true }
}
