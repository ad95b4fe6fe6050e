// The token with which a store rejects a late write.

import { runningTry } from './progress.js'

/**
 * In an action: returns the fencing token of the present try. It is greater than the token of each try that began earlier on the same
 * actor or run, whatever the action, method or process. A store that rejects a write whose token is less than that of its last write
 * is therefore safe from a write that lands after its timeout.
 *
 * A token has 36 characters. Store and compare it as a string.
 */
export function tryToken(): string {
  const { run, own } = runningTry('tryToken')
  run.link.need('try_token')
  return own.token!
}
