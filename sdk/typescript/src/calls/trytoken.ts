// The token with which a store rejects a late write.

import { runningTry } from './progress.js'

/**
 * In an action: returns a fencing token for this attempt. Use it if a write could arrive late, after its timeout, and overwrite a newer
 * write. Store the token with each write, and let your store reject a write that has a lower token than the stored one.
 *
 * The token is greater than that of every earlier attempt on the same actor or run, in any action, method or process. It has 36 characters;
 * store and compare it as a string.
 */
export function tryToken(): string {
  return runningTry('tryToken').own.token!
}
