// The input of each attempt. All attempts have one idempotency key, so they must send the same request.

import { copyOf } from '../values/copy.js'
import { data, isData } from '../values/data.js'
import { hasRule } from '../wire/edition.js'
import { logOnce } from '../wire/logging.js'
import { textOf } from '../wire/marks.js'

/** Returns a function that gives an attempt its input. `what` names the step in a warning. */
export function inputOfTries<I>(what: string, input: I): () => I {
  if (hasRule('inputsCopied')) {
    const recorded = copyOf(input) // the caller may change its object before an attempt begins
    return () => copyOf(recorded)
  }
  if (!hasRule('inputsWatched') || typeof input !== 'object') return () => input
  let first: string | undefined
  return () => {
    const text = isData(input) ? textOf(data(what, input)) : ''
    first ??= text
    if (text !== first) {
      logOnce('warn', `${what} has changed its input, so its next attempt may send another request under the same key: change a copy, or declare edition(3), in which each attempt gets a copy`)
    }
    return input
  }
}
