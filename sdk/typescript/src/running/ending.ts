// What the exception of an action's try means: a refusal, another try, or a stop.

import { ofNetwork } from '../values/network.js'
import { problemOf } from '../values/problem.js'
import { isServerTrouble, retryAfterOf } from '../values/status.js'
import { knownClass, thrownOf } from '../values/thrown.js'
import { inEdition2 } from '../wire/edition.js'
import { ActionFault, Failure, inDoubt, inherits, isMistake, isRefusal, ofParkedRun, PawlError, Retry, rolledBackWith } from '../wire/errors.js'
import { logOnce } from '../wire/logging.js'
import type { Fields } from '../wire/messages.js'
import type { Backoff } from './backoff.js'
import type { Run } from './run.js'

/** The end of a try: the members of its `acted`, and the exception that the method gets. */
export interface Ending {
  members: Fields
  thrown?: [unknown]
}

/** Returns the end that parks the invocation, with the action in doubt. */
export const parking = (e: unknown): Ending => ({ members: { error: problemOf(e), happened: true }, thrown: [e] })

/** Returns the end of a try whose code has thrown. */
export function endingOf(run: Run, e: unknown, policy: Backoff | undefined): Ending {
  if (e instanceof ActionFault) return parking(new PawlError('bad_method', e.message))
  const refuses = isRefusal(e)
  const error = problemOf(inDoubt(e, false))
  const cause = ofNetwork(e)
  if (e instanceof Retry) return { members: { error, retry: true, after: e.after ?? retryAfterOf(e.reason) } }
  if (cause) return { members: { error: { message: cause === e ? String(e) : `${e}: ${cause}` }, retry: true } }
  if (ofParkedRun.has(e as object)) return { members: { error, retry: true } }
  if (policy?.selects(e)) return { members: { error, retry: true, after: retryAfterOf(e) } }
  return !inEdition2() || refuses || rolledBackWith.has(e as object) ? passedOn(run, e) : undeclared(run, e)
}

/** Returns the end of a try whose exception the method gets. */
export function passedOn({ replay, type, name }: Run, e: unknown): Ending {
  const error = problemOf(inDoubt(e, false))
  if (replay || e instanceof Failure) error.thrown = thrownOf(e, type.errors)
  if (replay && e instanceof Error && !(e instanceof Failure) && knownClass(e, type.errors ?? []) !== e.constructor) {
    logOnce('warn', `an action of ${name} has thrown a ${e.constructor.name}, which loses its class: to catch it with instanceof, list the class in the workflow's option errors`)
  }
  return { members: { error, rolled_back: rolledBackWith.has(e as object) || undefined }, thrown: [e] }
}

/** Returns the end, in edition 2, for an exception that is no Failure of the application. */
function undeclared({ type: { errors = [] } }: Run, e: unknown): Ending {
  if (isMistake(e)) return parking(e)
  const { message } = problemOf(e)
  const after = retryAfterOf(e)
  if (after !== undefined) return { members: { error: { message }, retry: true, after } }
  const listed = inherits(e, Failure) || isServerTrouble(e) ? undefined : errors.find(c => inherits(e, c))
  if (listed) return { members: { error: { code: listed.name, message, thrown: thrownOf(e, errors) } }, thrown: [e] }
  return { members: { error: problemOf(e), retry: true, unexpected: true } }
}
