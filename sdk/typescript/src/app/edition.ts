import { Backoff, setDefaultPolicy } from '../running/backoff.js'
import { declareRunClock } from '../running/clocks.js'
import { interceptFunctions } from '../running/globals.js'
import { declareEdition, firstDefined, hasRule } from '../wire/edition.js'

let givenPolicy: Backoff | undefined

/**
 * Declares the rules for which the program is written. Call it above the first workflow, in the module that defines it, so that
 * tests, `check` and production have the same rules. Several modules may repeat the call.
 *
 * `edition(3, backoff({ timeout: '10s' }))` also gives all actions a default policy. Without one, a try has no time-out. The backoff
 * of an action overrides the members that it sets.
 *
 * `edition(3, policy, { runClock: true })` gives all code in a workflow the run's time, outside of its actions and of `outside`. Without it,
 * libraries and bundles have the machine's clock. A run keeps the clocks with which it has begun.
 *
 * Use edition 3 for new programs:
 *
 * - A replay must reach each recorded step before it takes a new step or ends. Otherwise the run goes to a release that fits, or
 *   is parked with its results and undos.
 * - In a workflow, the application's calls of `Date`, `Math.random` and `crypto.randomUUID` give the same values in each replay,
 *   and its call of `fetch` parks the run.
 * - The exception of an action is a refusal only if it is a Failure, or has a class in the workflow's option `errors`. After any
 *   other exception the action is tried again with the same key, until it has an answer.
 * - A try with an undo and a time-out runs to its answer, also after a cancel. Each try gets its own copy of its input.
 * - An unexpected exception parks a run, and an invocation that has undos. Such a run is tried once on each release that joins,
 *   unless it has cleaned up.
 * - `saveProgress` throws once the try is canceled or has timed out.
 * - A method passes `this` to its actions.
 *
 * A program without this call has edition 1. docs/reference/editions.md describes the older editions.
 */
export function edition(number: 1 | 2 | 3, policy?: Backoff, { runClock = false, ...unknown }: { runClock?: boolean } = {}): void {
  for (const other in unknown) throw new TypeError(`edition has no option ${other}: use runClock`)
  if (runClock && !hasRule('exactRuns', number)) throw new TypeError('the option runClock needs edition 3')
  if (policy !== undefined && !(policy instanceof Backoff && hasRule('declared', number))) {
    throw new TypeError(`a default policy needs edition 2 or 3, and a backoff: write edition(3, backoff({ timeout: '10s' }))`)
  }
  if (hasRule('patient', number) && policy?.members['patient'] === false) {
    throw new TypeError(`the default policy of edition ${number} is patient: give patient: false or attempts to single actions`)
  }
  declareEdition(number)
  if (runClock) declareRunClock()
  if (policy) notePolicy(withRules(policy))
  if (givenPolicy || hasRule('patient')) setDefaultPolicy(givenPolicy ?? withRules(new Backoff({})))
  if (hasRule('exactRuns')) interceptFunctions() // before the module can keep a reference to one
}

function withRules(policy: Backoff): Backoff {
  return hasRule('patient') ? new Backoff({ ...policy.members, patient: true }, policy.on, policy.progressTimeout) : policy
}

function notePolicy(policy: Backoff): void {
  if (JSON.stringify(policy.members) === JSON.stringify(givenPolicy?.members)) return
  if (givenPolicy) throw new Error('the program is declared with two default policies: a program has one')
  if (firstDefined) throw new Error(`the default policy comes after ${firstDefined}: pass it to the first call of edition`)
  givenPolicy = policy
}
