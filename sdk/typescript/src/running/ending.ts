// Describes how an attempt of an action has ended. The engine decides what follows.

import { isAborted, ofNetwork } from '../values/network.js'
import { problemOf } from '../values/problem.js'
import { classOf, stateOf } from '../values/sqlstate.js'
import { retryAfterOf, statusOf } from '../values/status.js'
import { thrownOf } from '../values/thrown.js'
import { ActionFault, Failure, hasFailureForm, inDoubt, inherits, isMistake, isSureRefusal, NotDone, ofParkedRun, PawlError, Retry, ServerRetry, TimedOut } from '../wire/errors.js'
import type { Description, Fields } from '../wire/messages.js'
import type { Backoff } from './backoff.js'
import type { Run } from './run.js'

/** The end of an attempt: the fields of its `acted`, and its exception. */
export interface Ending {
  members: Fields & { ending?: Description }
  thrown?: [unknown]
}

/** The exception of an agent's step with its description, by the Failure that records that exception. */
export const recordedAs = new WeakMap<object, [unknown, Description]>()

/** Returns the end that parks the invocation, with the action in doubt. */
export const parking = (e: unknown): Ending => ({ members: { error: problemOf(e), happened: true }, thrown: [e] })

/** Returns the end of an attempt for which the method no longer waits. */
export const abandoned = (e: PawlError): Ending => ({ members: { error: problemOf(inDoubt(e, false)) }, thrown: [e] })

/** Describes such an attempt if its code has not begun, so that it adds no doubt. */
export const notBegun: Description = { kind: 'abandoned', idle: true }

/** Returns the end of an attempt whose code has thrown. `facts` has what a transaction or an agent knows of the attempt. */
export function endingOf(run: Run, e: unknown, policy: Backoff, facts: Partial<Description> | undefined): Ending {
  if (e instanceof ActionFault) return parking(new PawlError('bad_method', e.message))
  const description = recordedAs.get(e as object)?.[1] ?? describe(run, e, policy)
  const ending = { ...description, ...facts }
  const error = problemOf(inDoubt(e, false))
  if (!(e instanceof Retry) && (run.replay || hasFailureForm(e))) error.thrown = thrownOf(e, run.type.errors, error.thrown)
  return { members: { error, ending }, thrown: [e] }
}

export function describe({ type: { errors = [] } }: Run, e: unknown, policy: Backoff | undefined): Description {
  if (e instanceof ServerRetry) return { kind: e instanceof NotDone ? 'not_done' : 'retry', retry_after: e.after ?? retryAfterOf(e.reason) }
  if (e instanceof TimedOut) return { kind: 'retry', timed_out: true }
  if (e instanceof Retry) return { kind: 'retry', after: e.after, retry_after: retryAfterOf(e.reason) }
  const lost = ofNetwork(e)
  if (lost) return { kind: 'network', text: lost === e ? String(e) : `${e}: ${lost}` }
  if (ofParkedRun.has(e as object)) return { kind: 'retry' }
  const facts = { selected: policy?.selects(e) || undefined, retry_after: retryAfterOf(e), status: statusOf(e), sqlstate: stateOf(e) || undefined, for_key: holdsForKey(e) }
  if (isSureRefusal(e)) return { kind: 'refusal', ...facts }
  if (isMistake(e)) return { kind: 'misuse', ...facts }
  if (isAborted(e)) return { kind: 'aborted', ...facts }
  const listed = inherits(e, Failure) ? undefined : errors.find(c => inherits(e, c))
  return { kind: listed ? 'listed' : 'unknown', class: listed?.name, bug: isBug(e) || undefined, ...facts }
}

/** The classes by which JavaScript reports programming errors. `JSON.parse` throws a SyntaxError for the error page of a server. */
const bugs = /^(TypeError|ReferenceError|RangeError|AssertionError)$/

/** `fetch` throws a TypeError with a cause for each request that fails. The name also fits the errors of a test runner's sandbox. */
const isBug = (e: unknown): boolean => bugs.test(String(Object(e).name)) && Object(e).cause === undefined

const holdsForKey = (e: unknown): true | undefined => Object(e).constructor?.holdsForKey === true || undefined

/** Reports whether nothing is known of an exception, so that it belongs in the log. */
export function isUnexplained({ kind, place, selected, retry_after, status = 0, rolled_back, framework }: Description, e: unknown): boolean {
  const reachesAgent = framework || place === 'model'
  const isKnown = selected || retry_after !== undefined || rolled_back || reachesAgent || (place === 'transaction' && classOf(e) !== 'final')
  return !isKnown && (kind === 'unknown' || (kind === 'listed' && (status === 408 || status === 429 || status >= 500)))
}
