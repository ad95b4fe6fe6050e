// Undos that are plain functions.

import { Backoff, noteDefined } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import { text } from '../wire/messages.js'
import { validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'

/**
 * The function that you pass to `undoFunction`. It gets the input, the idempotency key and the result of the step to undo. The result is
 * undefined if the step is in doubt (it may or may not have taken effect).
 */
export type UndoCode<I, O> = (input: I, key: string, result: O | undefined) => unknown

/** A named undo (compensation), from `undoFunction`. Pass it to `serve`, and attach it to a step with `undo`. */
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
 * Declares an undo (compensation) for an action:
 *
 * ```ts
 * const refund = undoFunction('refund', (cents: number, key) => bank.cancel(key))
 * await actOn('charge', charge, 2500, undo(refund)) // in a workflow
 * ```
 *
 * Pass it to `serve` too, or no process can run it. Pawl records the name, so keep that name in later releases.
 *
 * The function gets the arguments, the idempotency key and the result of the step. The result is undefined if the step is in doubt (it may or
 * may not have taken effect), so cancel by key if your provider allows that. For the undo's own request, use `actionKey()` as the
 * idempotency key.
 *
 * Pawl retries the function like any action. If it throws a `Failure` or runs out of attempts, the undo is parked for an operator.
 *
 * @param options A `backoff`, limits, and a schema of the step's whole input. If that schema would drop a field that another release added,
 * the function does not run, and the undo waits for a compatible release.
 */
export function undoFunction<I = any, O = any>(name: string, code: UndoCode<I, O>, ...options: (Backoff | Limit | Schema)[]): UndoFunction<I, O>
/** Declares the undo of an action with several arguments: `(card: string, cents: number, key: string) => ...`. A schema describes their list. */
export function undoFunction(name: string, code: (first: any, second: any, ...rest: any[]) => unknown, ...options: (Backoff | Limit | Schema)[]): UndoFunction
/** Refers to an undo function that another process serves, in any language, so that you can pass it to `undo`. */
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
