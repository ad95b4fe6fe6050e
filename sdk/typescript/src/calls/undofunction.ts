// Undos that are plain functions.

import { Backoff } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import { noteDefined } from '../wire/edition.js'
import { text } from '../wire/messages.js'
import { validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'

/** The code of an undo function. It gets the input of the step, its idempotency key, and its result, which is undefined for a step in doubt. */
export type UndoCode<I, O> = (input: I, key: string, result: O | undefined) => unknown

/** The result of `undoFunction`. */
export class UndoFunction<I = any, O = any> {
  /** @internal Undefined if another process hosts the function. */
  readonly code: UndoCode<I, O> | undefined
  /** @internal */
  readonly options: (Backoff | Limit)[]
  /** @internal */
  readonly input: Schema | undefined

  /** @internal */
  constructor(readonly name: string, code: UndoCode<I, O> | undefined, options: (Backoff | Limit)[], input: Schema | undefined) {
    this.code = code
    this.options = options
    this.input = input
  }
}

/**
 * Declares a function that takes steps back: `undoFunction('refund', (cents, key) => bank.cancel(key))`. Pass the result to `serve`, and
 * name it in `undo` or `undoFinally`. The name is recorded, so later releases must keep it.
 *
 * A step in doubt has no result, so cancel the key where the provider allows that. The code runs as an action with the options here, a
 * `backoff` and limits: it is tried again as any action is. After a Failure or its last try, the undo is parked.
 * `actionKey()` is the idempotency key for the code's own request.
 *
 * A further option is a Standard Schema of the step's whole input. If that drops a member which another release has added, the
 * code does not run, and the undo waits for a release that fits.
 */
export function undoFunction<I = any, O = any>(name: string, code: UndoCode<I, O>, ...options: (Backoff | Limit | Schema)[]): UndoFunction<I, O>
/** Declares an undo function that another process hosts, in any language. */
export function undoFunction<I = any, O = any>(name: string): UndoFunction<I, O>
export function undoFunction(name: string, ...rest: unknown[]): UndoFunction {
  text('the name of an undo function', name)
  const [code, ...given] = rest
  const input = given.find(o => validatorOf(o as AnswerSchema<unknown>)) as Schema | undefined
  const options = given.filter(o => !input || o !== input)
  if (rest.length > 0 && typeof code !== 'function') throw new TypeError(`the undo function ${name} needs its code: write undoFunction(name, (input, key, result) => ...)`)
  if (!options.every(o => o instanceof Backoff || o instanceof Limit)) throw new TypeError(`the options of the undo function ${name} are a backoff(...) and limits, and a schema of its input`)
  if (code) noteDefined(`the undo function ${name}`)
  return new UndoFunction(name, code as UndoCode<unknown, unknown> | undefined, options, input)
}
