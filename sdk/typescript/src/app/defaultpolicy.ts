import { Backoff, setDefaults } from '../running/backoff.js'
import { declareRunClock } from '../running/clocks.js'

/**
 * Sets the retry policy of all actions of your program. Without it, an attempt has no timeout.
 *
 * ```ts
 * defaultPolicy(backoff({ timeout: '10s' }), { runClock: true })
 * ```
 *
 * Call it above your first workflow, in the module that defines that workflow, so that tests, `check` and production all get the same
 * policy. Other modules may repeat the call with the same policy.
 *
 * @param policy An action's own `backoff` overrides only the fields that it sets. Pass undefined to set only the options.
 * @param options With `runClock: true`, libraries and bundled code also read the run's replayable time inside a workflow. Without it they
 * read the machine's clock, which differs in a replay. It applies to runs that start after you set it, and never inside actions or
 * `outside`.
 */
export function defaultPolicy(policy: Backoff | undefined, { runClock = false, ...unknown }: { runClock?: boolean } = {}): void {
  for (const other in unknown) throw new TypeError(`defaultPolicy has no option ${other}: use runClock`)
  if (policy !== undefined && !(policy instanceof Backoff)) throw new TypeError(`defaultPolicy needs a backoff: write defaultPolicy(backoff({ timeout: '10s' }))`)
  if (policy?.members['patient'] === false) {
    throw new TypeError('the default policy always retries until it has an answer: remove `patient: false` from the backoff that you pass to defaultPolicy(...). ' +
      'To limit the retries of a single action, give that action its own backoff with `patient: false` or `attempts`, as in backoff({ attempts: 3 })')
  }
  if (runClock) declareRunClock()
  if (policy) setDefaults(policy)
}
