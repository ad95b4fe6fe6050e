// Exceptions as fields of messages.

import { inspect } from 'node:util'
import { basesOf, doubted, Failure, InDoubt, inherits, listedRefusals, PawlError, problems, rebuilt, Retry, undeclaredOfAgents } from '../wire/errors.js'
import type { Marked } from '../wire/marks.js'
import type { Problem } from '../wire/messages.js'
import { data } from './data.js'
import { stateOf } from './sqlstate.js'

/** The length beyond which the texts of an error are cut, and its fields dropped. */
const textLimit = 1 << 20

/** Writes the types that JSON.stringify rejects or empties as they are in other values. A Failure's fields have no marks. */
const plain = (_: string, v: unknown): unknown => (typeof v === 'bigint' || v instanceof Map || v instanceof Set ? (data('', v) as Marked).plain : v)

export function problemOf(e: unknown): Problem {
  if (e instanceof Retry) return { ...problemOf(e.reason), stack: undefined } // with a stack it would be a panic
  const { message, stack, ...rest } = describe(e)
  const recorded = problems.get(e as object)
  const isNoBug = recorded?.thrown && !recorded.stack // such as a constraint that a transaction has violated
  const flags = { unknown: doubted.has(e as object) || undefined, undeclared: recorded?.undeclared || stemsFromUndeclared(e) || undefined, unconfirmed: recorded?.unconfirmed }
  return { ...rest, message: message.slice(0, textLimit), stack: isNoBug ? undefined : stack?.slice(0, textLimit), ...flags }
}

/** Removes the values that a validator quotes. If a recorded value does not fit, its message reaches logs, notices and checks. */
export const withoutValues = (message: string): string => message.replace(/(?<=\b(?:received|was) )(?:".*"|'.*'|-?\d[^\s);]*)/g, '...')

/** `streamText` of the Vercel AI SDK throws this error in place of the model's, and without a cause. */
const ofFailedStream = 'AI_NoOutputGeneratedError'

/** A Failure is a declared answer, whatever its cause is. */
function stemsFromUndeclared(e: unknown, depth = 0): boolean {
  if (problems.get(e as object)?.undeclared || undeclaredOfAgents.has(e as object)) return true
  return e instanceof Error && !inherits(e, Failure) && depth < 8 && (e.name === ofFailedStream || stemsFromUndeclared(e.cause, depth + 1))
}

/** An error of Drizzle names only the query, and has the answer of the database as its cause. */
function withAnswerOfDatabase(e: Error | string): string {
  const [text, { cause }] = [String(e), e as Error]
  return cause instanceof Error && stateOf(cause) && !text.includes(cause.message) ? `${text}\n${cause.message}` : text
}

function describe(e: unknown): Problem {
  if (e instanceof InDoubt) return { message: e.message } // with a stack it would be a panic
  if (listedRefusals.has(e as object)) return { code: listedRefusals.get(e as object), message: String(e) }
  if (!inherits(e, Failure)) {
    const message = e instanceof Error || typeof e === 'string' ? withAnswerOfDatabase(e) : inspect(e)
    return { message, stack: String((e as Error | undefined)?.stack ?? message) }
  }
  const { code, message, name: _, cause, ...fields } = e as Failure
  const problem: Problem = { code: String(code), message: String(message) }
  if (e instanceof PawlError) return { ...problem, pawl: true }
  if (rebuilt.has(e as object)) Object.assign(problem, { code: '', stack: String((e as Error).stack) }) // its code is that of a library
  else if (!code && typeof cause === 'string') problem.stack = cause
  const bases = problem.code ? basesOf(e as Failure) : []
  if (bases.length > 0) problem.thrown = { bases }
  try {
    const detail = JSON.stringify(fields, plain)
    if (Object.keys(fields).length > 0 && detail.length <= textLimit) problem.detail = JSON.parse(detail)
  } catch {
    // Code and message are of use without the fields.
  }
  return problem
}
