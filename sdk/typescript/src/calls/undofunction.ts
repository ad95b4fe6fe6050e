// Undos that are plain functions.

import { Backoff } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import { text } from '../wire/messages.js'

/** The code of an undo function. It gets the input of the step, its idempotency key, and its result, which is undefined for a step in doubt. */
export type UndoCode<I, O> = (input: I, key: string, result: O | undefined) => unknown

/** The result of `undoFunction`. */
export class UndoFunction<I = any, O = any> {
  /** @internal Undefined if another process hosts the function. */
  readonly code: UndoCode<I, O> | undefined
  /** @internal */
  readonly options: (Backoff | Limit)[]

  /** @internal */
  constructor(readonly name: string, code: UndoCode<I, O> | undefined, options: (Backoff | Limit)[]) {
    this.code = code
    this.options = options
  }
}

/**
 * Declares a function that takes steps back: `undoFunction('refund', (cents, key) => bank.cancel(key))`. Pass the result to `serve`, and
 * name it in `undo` or `undoFinally`. The name is recorded, so later releases must keep it.
 *
 * A step in doubt has no result, so cancel the key where the provider allows that. The code runs as an action with the options here, a
 * `backoff` and limits: it is tried again after an error of the network, and after a Failure the undo is parked.
 */
export function undoFunction<I = any, O = any>(name: string, code: UndoCode<I, O>, ...options: (Backoff | Limit)[]): UndoFunction<I, O>
/** Declares an undo function that another process hosts, in any language. */
export function undoFunction<I = any, O = any>(name: string): UndoFunction<I, O>
export function undoFunction(name: string, ...rest: unknown[]): UndoFunction {
  text('the name of an undo function', name)
  const [code, ...options] = rest
  if (rest.length > 0 && typeof code !== 'function') throw new TypeError(`the undo function ${name} needs its code: write undoFunction(name, (input, key, result) => ...)`)
  if (!options.every(o => o instanceof Backoff || o instanceof Limit)) throw new TypeError(`the options of the undo function ${name} are a backoff(...) and limits`)
  return new UndoFunction(name, code as UndoCode<unknown, unknown> | undefined, options)
}
