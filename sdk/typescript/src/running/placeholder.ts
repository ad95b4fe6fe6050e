// The results of new steps in a dry pass, in which the engine finds out without effects whether the code is compatible with a run.

import { PawlError } from '../wire/errors.js'
import type { Message } from '../wire/messages.js'
import type { Run } from './run.js'

/** The runs that have received an object from `placeholder`. */
const holders = new WeakSet<Run>()

/** Ends a dry pass whose code cannot continue without the real result of a new step. */
export function needsResult(run: Run): never {
  if (!run.over) run.link.send({ op: 'needs_result', run: run.message.run })
  throw new PawlError('ended', 'the code needs the real result of a new step')
}

/** Returns the result for an answer with `guess`: undefined in the first pass, and in the second an object whose every use ends the pass. */
export function placeholder(run: Run, reply: Message): unknown {
  if (!reply.other) return undefined
  holders.add(run)
  run.link.send({ op: 'uses_placeholder', run: run.message.run, used: true }) // nothing sees a comparison with ===
  const use = (): never => needsResult(run)
  return new Proxy({}, { get: (_, name) => (name === 'then' ? undefined : use()), has: use, ownKeys: use, set: use, getPrototypeOf: use })
}

/** Is called with the error that ends a run. No comparison with a placeholder leads to the errors of the language itself. */
export function noteFailure(run: Run, error: unknown): void {
  if (holders.has(run) && [TypeError, ReferenceError, SyntaxError].some(bug => error instanceof bug)) {
    run.link.send({ op: 'uses_placeholder', run: run.message.run })
  }
}
