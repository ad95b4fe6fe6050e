import { Backoff, setDefaultPolicy } from '../running/backoff.js'
import { declareRunClock } from '../running/clocks.js'
import { interceptFunctions } from '../running/globals.js'
import { declareEdition, firstDefined, hasRule } from '../wire/edition.js'

let givenPolicy: Backoff | undefined

/**
 * Selects the version of Pawl's rules that your program is written for. New programs use edition 3:
 *
 * ```ts
 * edition(3, backoff({ timeout: '10s' }), { runClock: true })
 * ```
 *
 * Call it above your first workflow, in the module that defines that workflow, so that tests, `check` and production all get the same
 * rules. Other modules may repeat the call. Without the call you get edition 1, which docs/reference/editions.md describes.
 *
 * In edition 3:
 *
 * - A failed action is retried with the same idempotency key until it returns a value or throws a declared (non-retryable) error. A
 *   declared error is a `Failure`, or an instance of a class in the workflow's option `errors`.
 * - If a workflow throws an undeclared error, Pawl parks (pauses) the run and runs no undo. The same goes for a method that has undos. Each
 *   release that you deploy retries a parked run once, unless the run has already run a `cleanUp`.
 * - A replay must reach every recorded step before it takes a new step or ends. Otherwise Pawl moves the run to a compatible release, or
 *   parks it with its results and undos.
 * - In your workflow's own code, `Date`, `Temporal.Now`, `Math.random` and `crypto.randomUUID` return the same values in each replay, and `fetch` parks the
 *   run.
 * - A cancellation does not interrupt an attempt of an action that has an undo and a `timeout`, and no `progressTimeout`.
 * - Each attempt of an action gets its own copy of the input.
 * - `saveProgress` throws once the attempt is canceled or has timed out.
 * - A method of an actor passes `this` as the first argument of its actions.
 *
 * @param number The edition.
 * @param policy The default retry policy of all actions. Without it, an attempt has no timeout. An action's own `backoff` overrides only
 * the fields that it sets.
 * @param options With `runClock: true`, libraries and bundled code also read the run's replayable time inside a workflow. Without it they
 * read the machine's clock, which differs in a replay. It applies to runs that start after you set it, and never inside actions or
 * `outside`.
 */
export function edition(number: 1 | 2 | 3, policy?: Backoff, { runClock = false, ...unknown }: { runClock?: boolean } = {}): void {
  for (const other in unknown) throw new TypeError(`edition has no option ${other}: use runClock`)
  if (runClock && !hasRule('exactRuns', number)) throw new TypeError('the option runClock needs edition 3')
  if (policy !== undefined && !(policy instanceof Backoff && hasRule('declared', number))) {
    throw new TypeError(`a default policy needs edition 2 or 3, and a backoff: write edition(3, backoff({ timeout: '10s' }))`)
  }
  if (hasRule('patient', number) && policy?.members['patient'] === false) {
    throw new TypeError(`the default policy of edition ${number} always retries until it has an answer: remove \`patient: false\` from the backoff that you pass to edition(...). ` +
      'To limit the retries of a single action, give that action its own backoff with `patient: false` or `attempts`, as in backoff({ attempts: 3 })')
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
  if (givenPolicy) throw new Error('the program is declared with two default policies: pass the same backoff to every call of edition, or pass it only to the first call')
  if (firstDefined) throw new Error(`the default policy comes after ${firstDefined}: pass it to the first call of edition`)
  givenPolicy = policy
}
