// Declares whether a step runs again when a workflow rewinds past it.

import { misuse } from '../running/misuse.js'
import type { Fields } from '../wire/messages.js'

/**
 * Says whether a step without an undo is safe to run again: `readStep`, `repeatStep` or `keepStep`. Pass it as an option of `act`, `actOn`,
 * `once` or `delegate`: `actOn('lock', take, door, repeatStep)`.
 *
 * It matters when a run rewinds past the step: in a redo, when a parent retries its child, or when a run continues after a `cleanUp`.
 * Without a declaration Pawl cannot know whether repeating the step is safe, so an operator has to decide.
 *
 * In a method, a step with neither a declaration nor an undo is the point of no return: if the method then fails, it may stop and hold its
 * actor. So mark each lookup with `readStep`.
 */
export class Declaration {
  constructor(readonly word: 'read' | 'repeat' | 'keep' | 'callback') {}
}

/** A step option: the step only reads, like a query. A redo runs it again; a retry of the run keeps its recorded result. */
export const readStep: Declaration = new Declaration('read')
/** A step option: the step is safe to repeat, like taking a lock. When the run rewinds past it, it runs again with a new idempotency key. */
export const repeatStep: Declaration = new Declaration('repeat')
/** A step option: the step must not happen twice, like an email or a payout. When the run rewinds past it, it keeps its recorded result. */
export const keepStep: Declaration = new Declaration('keep')

/**
 * An action option for a provider that takes no idempotency key, where a retry could do the work twice:
 * `actOn('post', post, text, atMostOnce, backoff({ timeout: '10s' }))`. The action needs a timeout, of its own or from the default policy.
 *
 * After a crash or a lost response, Pawl does not retry. The action throws an error for which `outcomeUnknown` is true. If your workflow
 * does not catch it, the run is parked until an operator says what happened, with `pawl runs settle`. Throw `notDone` to allow a retry when
 * you know that nothing happened.
 *
 * It implies `keepStep`.
 */
export const atMostOnce: Declaration = new Declaration('keep')

/** @internal The call of a model by an agent. */
export const readHint = new Declaration('read')
/** @internal No cancellation reaches the callback of an agent, although it is no clean-up. */
export const callbackHint = new Declaration('callback')

/** @internal Returns the field `declared` of a step. */
export function declaredOf(declaration: Declaration | undefined): string | undefined {
  if (declaration === atMostOnce) throw misuse('bad_method', 'atMostOnce is only for an action: give it to the action that calls the partner, and keepStep to this step')
  return declaration?.word
}

/** @internal Returns the fields of an `act` for its declarations. */
export function declaredOfAction(name: string, declarations: Declaration[]): Fields {
  const isAtMostOnce = declarations.includes(atMostOnce)
  if (isAtMostOnce ? declarations.some(d => d.word !== 'keep') : declarations.length > 1) {
    throw new TypeError(`the action "${name}" can have one of readStep, repeatStep and keepStep, which atMostOnce implies`)
  }
  if (!isAtMostOnce) return { declared: declaredOf(declarations[0]) }
  return { at_most_once: true }
}
