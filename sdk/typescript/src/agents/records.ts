// The recorded forms of the results and the errors of a framework's models and tools.

import { isData } from '../values/data.js'
import { problemOf } from '../values/problem.js'
import { exceptionOf, thrownOf, type ErrorClass } from '../values/thrown.js'
import { Failure } from '../wire/errors.js'
import type { Problem } from '../wire/messages.js'
import type { Change } from './memory.js'

/** @internal The end of a step, or of one of its parts. */
export interface End {
  value?: unknown // a result that is data
  json?: string // or else its JSON, which is all that a model would see of it
  raised?: string // of formOf
  temporary?: boolean
  openKey?: string // of a nested step that may have happened
  stopped?: string // the text of a model until a cancellation
  prompt?: string // the digest of the run's prompt, in the record of a model
  seed?: string // likewise, for the ids of approvals
  changes?: Change[]
  again?: true // each replay runs the code
  nested?: Record<string, End> // the step continues
  key?: string
}

const membersOfEnd: string[] = ['value', 'json', 'raised', 'temporary', 'openKey', 'stopped', 'prompt', 'seed', 'changes', 'again', 'nested', 'key'] satisfies (keyof End)[]

/** @internal Returns the end in the result of an action. An operator settles a tool with its bare value. */
export const endIn = (result: End): End => (result?.constructor === Object && Object.keys(result).every(name => membersOfEnd.includes(name)) ? result : { value: result })

/** @internal */
export function recorded(value: unknown): End {
  return isData(value) ? { value } : { json: JSON.stringify(value, bytesAsBase64) ?? 'null' }
}

function bytesAsBase64(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name] // the toJSON of a Buffer has changed the value
  return original instanceof Uint8Array ? Buffer.from(original).toString('base64') : value
}

/** @internal */
export const restored = (end: End): unknown => (end.json === undefined ? end.value : JSON.parse(end.json))

/** @internal Returns the recorded form of an exception. The SDK recognizes its errors by registered symbols, so the form has these too. */
export function formOf(error: unknown, classes: readonly ErrorClass[] = []): string {
  if (!(error instanceof Error)) return JSON.stringify({ value: error })
  const symbols = Object.getOwnPropertySymbols(error).filter(symbol => Reflect.get(error, symbol) === true).flatMap(symbol => Symbol.keyFor(symbol) ?? [])
  const problem = problemOf(error)
  return JSON.stringify({ problem: { ...problem, thrown: thrownOf(error, classes, problem.thrown) }, symbols })
}

/** @internal */
export function errorIn(form: string, classes?: readonly ErrorClass[]): unknown {
  const { value, problem, symbols } = JSON.parse(form) as { value?: unknown; problem?: Problem; symbols: string[] }
  return problem ? Object.assign(exceptionOf(problem, classes), Object.fromEntries(symbols.map(name => [Symbol.for(name), true]))) : value
}

/**
 * @internal The failure of an action whose step has thrown. A framework shows the exception of a tool to the model, and continues.
 * A later attempt of the method must get the same exception, or it would find answers that were recorded for another history.
 */
export class Raised extends Failure {
  static code = 'AgentException'
  readonly errorName: string

  constructor(error: unknown, readonly end?: End) {
    super(error instanceof Error ? error.message : typeof error === 'string' ? error : JSON.stringify(error))
    this.errorName = error instanceof Error ? error.name : 'Error'
  }

  /** The release a6e1fcd9 has recorded only a name and a message. */
  stepEnd(): End {
    return this.end ?? { raised: formOf(Object.assign(new Error(this.message), { name: this.errorName })) }
  }
}
