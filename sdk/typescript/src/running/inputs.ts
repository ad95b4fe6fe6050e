// The input of each attempt. All attempts have one idempotency key, so they must send the same request.

import { copyOf } from '../values/copy.js'

/** Returns a function that gives an attempt its own copy of the input. */
export function inputOfTries<I>(input: I): () => I {
  const recorded = copyOf(input) // the caller may change its object before an attempt begins
  return () => copyOf(recorded)
}
