// Questions and their answers, as methods and workflows share them.

import type { Run } from '../running/run.js'
import { decoderOf } from '../running/schemas.js'
import { data } from '../values/data.js'
import { shapeOf, validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'
import type { Failure } from '../wire/errors.js'
import { seconds, text, type Duration, type Fields } from '../wire/messages.js'
import type { Receiving } from './receiving.js'

/** A pending result of type T: an event that `ask` waits for, or the outcome of a child that `delegate` started. */
export interface Question<T> {
  /** The id to pass to `answer`. Put it in a link, or give it to a webhook. The result of `delegate` has no id, and throws. */
  readonly id: string
  /**
   * Waits for the value. A workflow can wait for months. A method blocks its actor meanwhile, so write a workflow unless the value
   * arrives within seconds.
   */
  wait(): Promise<T>
  /**
   * In a workflow: stops waiting for the event, typically after this wait lost an `any`. Pawl accepts no further `answer` for it, and
   * `wait()` throws `Expired`.
   *
   * An event that has already arrived is kept for the next wait with the same name. If your code has already received the event, `close`
   * does nothing.
   */
  close(): Promise<void>
  /** In a workflow: sends a reply to the event that your code received here. The caller of `request` gets the value. You can reply only once. */
  reply(value: unknown): Promise<void>
}

/** The options of `receive` and `ask`. */
export interface AskOptions<T> {
  /** A timeout. If no event arrives within this time, the wait throws `Expired`. Default: wait forever. */
  within?: Duration
  /** A sample event. If there is no `schema`, Pawl rejects an `answer` that has a different shape. */
  example?: T
  /**
   * A schema of the event, such as one from Zod, or a JSON Schema. Pawl rejects an `answer` that does not match, and your code gets the
   * parsed value.
   */
  schema?: AnswerSchema<T>
}

/** The outcome of a wait: either `value` or `error`. The method that you pass to `defer` gets one too. After a timeout, `error.code` is `expired`. */
export type Answer<T> = { value: T; error?: undefined } | { value?: undefined; error: Failure }

/**
 * One outcome of `all` or `any`: the `name` of the wait or child, and either `value` or `error`. Check `error`, because
 * it is not thrown.
 */
export type Result<T> = Answer<T> & { name: string }

/** @internal A sleep, a `Question` or a child, as a wait lists it. */
export interface Part {
  readonly run: Run
  readonly name: string
  /** The id, or the number of a child. */
  readonly id: string | number | Promise<string>
  readonly validator?: Schema
  readonly isSleep?: boolean
  readonly receiving?: Receiving
  /** Is called whenever the code waits for the part. */
  awaited?(): void
}

/** @internal The parts of the values that `sleep`, `receive`, `ask` and `delegate` have returned. */
export const parts = new WeakMap<object, Part>()

/** @internal Returns the request that asks a `Question`. */
export function questionOf(run: Run, name: string, subject: unknown, options: AskOptions<unknown>): Fields & { name: string } {
  const validator = validatorOf(options.schema)
  const shape = validator ? { ...shapeOf(options.schema), decoder: decoderOf(run.type, validator) } : shapeOf(options.schema)
  const within = options.within === undefined ? undefined : seconds(options.within)
  return { op: 'ask', name: text('the name of an event', name), input: data('the subject', subject), value: data('the example', options.example), shape, within }
}
