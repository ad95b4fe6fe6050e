import { Backoff, setDefaults } from '../running/backoff.js'

/**
 * Sets the retry policy of all actions of your program.
 *
 * ```ts
 * defaultPolicy(backoff({ timeout: '10s' }))
 * ```
 *
 * Call it above your first workflow, in the module that defines that workflow, so that tests, `check` and production all get the same
 * policy. Other modules may repeat the call with the same policy.
 *
 * @param policy An action's own `backoff` overrides only the fields that it sets.
 */
export function defaultPolicy(policy: Backoff): void {
  if (!(policy instanceof Backoff)) throw new TypeError(`defaultPolicy needs a backoff: write defaultPolicy(backoff({ timeout: '10s' }))`)
  if (policy.members['patient'] === false) {
    throw new TypeError('the default policy always retries until it has an answer: remove `patient: false` from the backoff that you pass to defaultPolicy(...). ' +
      'To limit the retries of a single action, give that action its own backoff with `patient: false` or `attempts`, as in backoff({ attempts: 3 })')
  }
  setDefaults(policy)
}
