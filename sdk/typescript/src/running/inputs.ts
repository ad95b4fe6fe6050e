// The input of each try. All tries have one idempotency key, so they must send the same request.

import { isDeepStrictEqual } from 'node:util'
import { copyOf } from '../values/copy.js'
import { hasRule } from '../wire/edition.js'
import { logOnce } from '../wire/logging.js'

/** Returns a function that gives a try its input. `what` names the step in a warning. */
export function inputOfTries<I>(what: string, input: I): () => I {
  if (hasRule('inputsCopied')) {
    const recorded = copyOf(input) // the caller may change its object before a try begins
    return () => copyOf(recorded)
  }
  if (!hasRule('inputsWatched')) return () => input
  let first: [I] | undefined
  return () => {
    if (first && !isDeepStrictEqual(first[0], copyOf(input))) {
      logOnce('warn', `${what} has changed its input, so its next try may send another request under the same key: change a copy, or declare edition(3), in which each try gets one`)
    }
    first ??= [copyOf(input)]
    return input
  }
}
