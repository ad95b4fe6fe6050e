import { Backoff, defaultPolicy, setDefaultPolicy } from '../running/backoff.js'
import { declareEdition, firstDefined } from '../wire/edition.js'

/**
 * Declares the rules for which the program is written. Call it above the first workflow, in the module that defines it, so that
 * tests, `check` and production have the same rules. Several modules may repeat the call.
 *
 * `edition(2, backoff({ patient: true, timeout: '10s' }))` also gives all actions a default policy. The backoff of an action overrides the
 * members that it sets. Under a patient default policy, a run that an unexpected exception has parked is tried once on each release that
 * joins, unless it has cleaned up.
 *
 * Use edition 2 for new programs. If Pawl cannot verify that a step is safe, it parks the invocation:
 *
 * - A run is parked, with its results and undos, if a replay is not shown to fit its record. So is an invocation that has
 *   undos and ends with an unexpected exception.
 * - The exception of an action is a refusal only if it is a Failure, or has a class in the workflow's option `errors`. After any
 *   other exception the action is tried again with the same key, and without a patient policy the tenth try parks the invocation.
 * - `saveProgress` throws once the try is canceled or has timed out.
 * - A method passes `this` to its actions.
 *
 * A program without this call has edition 1, which docs/reference/edition-1.md describes.
 */
export function edition(number: 1 | 2 | 3, policy?: Backoff): void {
  if (policy !== undefined && !(policy instanceof Backoff && number >= 2)) throw new TypeError(`a default policy needs edition 2 and a backoff: write edition(2, backoff({ patient: true, timeout: '10s' }))`)
  declareEdition(number)
  if (!policy || JSON.stringify(policy.members) === JSON.stringify(defaultPolicy?.members)) return
  if (defaultPolicy) throw new Error('the program is declared with two default policies: a program has one')
  if (firstDefined) throw new Error(`the default policy comes after ${firstDefined}: pass it to the first call of edition`)
  setDefaultPolicy(policy)
}
