// Records the exception of an action with its class, fields and causes, and makes the exception again.
// JavaScript cannot find a class by its name, so a workflow lists the classes that it catches.

import { types } from 'node:util'
import { errorOf, Failure, hidden, inDoubt, inherits, listedRefusals, madeFrom, PawlError, rebuilt } from '../wire/errors.js'
import { Marked, partsOf, restore, textOf } from '../wire/marks.js'
import type { Fields, Problem } from '../wire/messages.js'
import { data, isData, isRecord } from './data.js'
import { problemOf } from './problem.js'

/** A class of exceptions. */
export type ErrorClass = abstract new (...args: any[]) => Error

interface Thrown {
  /** The nearest known class. Without it, the exception is a Failure. */
  kind?: { class: string; name: string; message: string }
  failure?: Problem // of a cause that is a Failure
  fields: Fields
  cause?: Thrown
  errors?: Thrown[] // of an AggregateError
  /** Of an exception that becomes a Failure: the fields that replace those of the Failure. */
  replaces?: { code?: unknown; cause?: unknown }
}

const builtIn: ErrorClass[] = [Error, AggregateError, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError]
const maxDepth = 8
const maxErrors = 32
const maxValues = 10_000 // in one field
const textLimit = 64 << 10 // of one field or message
const totalLimit = 1 << 20

/** HTTP clients keep the request, with its credentials, under these names. */
const ofRequest = /^(config|request|req|options)$/

const isError = (e: unknown): e is Error => e instanceof Error || types.isNativeError(e)

/** Returns the parts of a field that are data. */
function pruned(field: unknown): unknown {
  let left = maxValues
  const visit = (v: unknown, depth: number): unknown => {
    if (depth > maxDepth || left-- < 0) return undefined
    if (Array.isArray(v)) return v.map(item => visit(item, depth + 1))
    if (!isRecord(v)) return isData(v) ? v : undefined
    return Object.fromEntries(Object.entries(v).filter(([name]) => !ofRequest.test(name)).map(([name, member]) => [name, visit(member, depth + 1)]))
  }
  const kept = visit(field, 0)
  return left >= 0 && (textOf(data('', kept))?.length ?? 0) <= textLimit ? kept : undefined
}

/** The code may be a getter, as in a DOMException. */
const codeOfLibrary = (e: Error): unknown => (inherits(e, Failure) ? undefined : pruned((e as { code?: unknown }).code))

/** The detail of a Failure already has the fields that are plain JSON. */
function fieldsOf(e: Error): Fields {
  const entries = inherits(e, Failure)
    ? Object.entries(e).filter(([, v]) => v !== undefined && isData(v) && data('', v) instanceof Marked)
    : Object.entries(e).filter(([name]) => !ofRequest.test(name)).map(([name, v]) => [name, pruned(v)])
  return Object.fromEntries([...entries, ['cause', pruned(e.cause)], ['code', codeOfLibrary(e)]].filter(([, v]) => v !== undefined))
}

/** Returns the nearest class of an exception that every process of the workflow can find. */
export function knownClass(e: Error, listed: readonly ErrorClass[]): ErrorClass {
  for (let p = Object.getPrototypeOf(e); p; p = Object.getPrototypeOf(p)) {
    if (listed.includes(p.constructor) || builtIn.includes(p.constructor)) return p.constructor
  }
  return Error
}

function describe(e: Error, listed: readonly ErrorClass[], seen: Set<Error>): Thrown {
  const isCause = seen.add(e).size > 1
  const inner = (other: unknown): Thrown[] => (isError(other) && !seen.has(other) && seen.size < maxErrors ? [describe(other, listed, seen)] : [])
  const thrown: Thrown = { fields: fieldsOf(e), cause: inner(e.cause)[0] }
  if (e instanceof AggregateError) thrown.errors = e.errors.flatMap(inner)
  if (!inherits(e, Failure)) thrown.kind = { class: knownClass(e, listed).name, name: String(e.name), message: String(e.message).slice(0, textLimit) }
  else if (isCause) thrown.failure = problemOf(e)
  return thrown
}

/**
 * Returns the field `thrown` of a problem, which is `given` if there is nothing to add. Without a list of classes, an unexpected
 * exception becomes a Failure, with the fields and causes of the exception.
 */
export function thrownOf(e: unknown, listed: readonly ErrorClass[] | undefined, given?: Problem['thrown']): Problem['thrown'] {
  if (!isError(e) || inherits(e, PawlError)) return given
  try {
    let thrown = describe(e, listed ?? [], new Set())
    if (thrown.kind && !listed) thrown = asFailure(thrown)
    if (!thrown.kind && !thrown.cause && !thrown.replaces && Object.keys(thrown.fields).length === 0) return given
    const node = textOf(data('', thrown))!
    return { ...given, node: node.length <= totalLimit ? node : JSON.stringify({ kind: thrown.kind, fields: {} }) }
  } catch {
    return given // a getter has thrown; the problem still has the message
  }
}

function asFailure({ fields: { code, name: _name, message: _message, cause: causeAsData, ...fields }, cause }: Thrown): Thrown {
  const isLacking = code === undefined && causeAsData === undefined && !cause
  return isLacking ? { fields } : { fields, cause, replaces: { code, cause: causeAsData } }
}

/** Returns the exception of an action's recorded problem. It throws if the recorded class is not listed. */
export function exceptionOf(problem: Problem, listed: readonly ErrorClass[] = []): Error {
  if (typeof problem.thrown?.node !== 'string') return errorOf(problem)
  const [json, marks] = partsOf(problem.thrown.node)
  const thrown = restore(JSON.parse(json), marks) as Thrown
  const e = build({ ...thrown, failure: problem }, [...listed, ...builtIn])
  for (const [name, value] of Object.entries(thrown.replaces ?? {})) if (value !== undefined) Object.defineProperty(e, name, hidden(value))
  if (!inherits(e, Failure) || thrown.replaces) rebuilt.add(e)
  if (thrown.kind && problem.code) listedRefusals.set(e, problem.code)
  else if (rebuilt.has(e)) Object.defineProperty(e, 'stack', hidden(problem.stack))
  return inDoubt(madeFrom(problem, e), problem.unknown)
}

function build({ kind, failure, fields, cause, errors }: Thrown, classes: ErrorClass[]): Error {
  const e = kind ? new Error(kind.message) : errorOf(failure!)
  if (kind) {
    const found = classes.find(c => c.name === kind.class)
    if (!found) throw new PawlError('bad_state', `the recorded exception has the class ${kind.class}, which the workflow's option errors lacks`)
    Object.defineProperty(Object.setPrototypeOf(e, found.prototype), 'name', hidden(kind.name))
  }
  Object.defineProperties(e, Object.getOwnPropertyDescriptors(fields))
  if (cause) Object.defineProperty(e, 'cause', hidden(build(cause, classes)))
  if (errors) Object.defineProperty(e, 'errors', hidden(errors.map(member => build(member, classes))))
  return e
}
