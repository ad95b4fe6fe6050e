// Questions and their answers, as methods and workflows share them.

import type { Run } from '../running/run.js'
import { decoderOf } from '../running/schemas.js'
import { data } from '../values/data.js'
import { shapeOf, validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'
import type { Failure } from '../wire/errors.js'
import { seconds, text, type Duration, type Fields } from '../wire/messages.js'

/** An open question, whose answer is a T. */
export interface Question<T> {
  /** Identifies the question for `answer`, in a link or for a webhook. */
  readonly id: string
  /** Waits for the answer. A workflow waits on disk. A method holds its actor meanwhile, so use `onAnswer` there unless the answer comes within seconds. */
  wait(): Promise<T>
  /**
   * In a workflow: ends a question that has lost an `any`. It takes no more answers, and a wait for it throws `Expired`. An answer that
   * has come already waits for the next question with the name. It does nothing once the code has received the answer.
   */
  close(): Promise<void>
  /** In a workflow: replies, once, to the event that the code has received from the question. The sender of a `request` gets the value. */
  reply(value: unknown): Promise<void>
}

/** The options of a question. */
export interface AskOptions<T> {
  /** Without an answer in this time, the question ends with the error `Expired`. */
  within?: Duration
  example?: T
  schema?: AnswerSchema<T>
}

/** The input of the method that `onAnswer` names. Without an answer in time, the error has the code `expired`. */
export type Answer<T> = { value: T; error?: undefined } | { value?: undefined; error: Failure }

/** An answer with its name, and with its value or its error. */
export type Result<T> = Answer<T> & { name: string }

/** @internal A sleep, a question or a delegate, as a wait lists it. */
export interface Part {
  readonly run: Run
  readonly name: string
  /** The id, or the number of a delegate. */
  readonly id: string | number | Promise<string>
  readonly validator?: Schema
  readonly isSleep?: boolean
  /** Is called whenever the code waits for the part. */
  awaited?(): void
}

/** @internal The parts of the values that `sleep`, `receive`, `ask` and `delegate` have returned. */
export const parts = new WeakMap<object, Part>()

/** @internal Returns the request that asks a question. */
export function questionOf(run: Run, name: string, subject: unknown, options: AskOptions<unknown>): Fields & { name: string } {
  const validator = validatorOf(options.schema)
  const shape = validator ? { ...shapeOf(options.schema), decoder: decoderOf(run.type, validator) } : shapeOf(options.schema)
  const within = options.within === undefined ? undefined : Math.max(seconds(options.within), 1e-6) // an older engine takes 0 for no limit
  return { op: 'ask', name: text('the name of a question', name), input: data('the subject', subject), value: data('the example', options.example), shape, within }
}
