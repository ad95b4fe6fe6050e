// Batches of events.

import { runningWorkflow } from '../running/context.js'
import { incomplete, inputShapeOf, parsed, validatorOf, type Schema } from '../values/shape.js'
import { PawlError, rejections } from '../wire/errors.js'
import { seconds, type Duration } from '../wire/messages.js'
import { questionOf, type AskOptions } from './question.js'
import { begin, type Wait } from './waits.js'

/** The options of `receiveBatch`. `schema` and `example` describe one event, not the array. */
export interface BatchOptions<T> extends AskOptions<T> {
  /** The largest number of events in a batch, from 1 to 1,000. The batch is also complete once its events reach 1 MiB. */
  most: number
  /** Completes the batch when no further event was sent for this long (a debounce). */
  quiet?: Duration
  /** Completes the batch this long after its first event, even if events keep arriving. */
  longest?: Duration
}

const names = ['most', 'quiet', 'longest', 'within', 'schema', 'example']

/**
 * Thrown by `receiveBatch` if the schema rejects some events of the batch. The `code` is `bad_payload`.
 *
 * The whole batch is consumed, so catch this error and process `accepted`. No later `receiveBatch` returns those events.
 */
export class RejectedEvents<T = unknown> extends PawlError {
  /**
   * @param accepted The valid events, in order.
   * @param rejected The invalid events, as they were sent.
   */
  constructor(message: string, readonly accepted: T[], readonly rejected: unknown[]) {
    super('bad_payload', message)
    rejections.add(this)
  }
}

function listOf(event: Schema): Schema {
  async function validate(batch: unknown): Promise<{ value: unknown[] }> {
    const events = batch as unknown[]
    const ends = await Promise.allSettled(events.map((one, i) => parsed(`event ${i} of the batch`, event, one)))
    const accepted = ends.flatMap(end => (end.status === 'fulfilled' ? [end.value] : []))
    const first = ends.find(end => end.status === 'rejected')
    if (!first) return { value: accepted }
    const message = first.reason instanceof Error ? first.reason.message : String(first.reason)
    const error = new RejectedEvents(message, accepted, events.filter((_, i) => ends[i]!.status === 'rejected'))
    if (ends.some(end => end.status === 'rejected' && incomplete.has(end.reason))) incomplete.add(error)
    throw error
  }
  const standard = { validate, jsonSchema: { input: () => ({ items: inputShapeOf(event) }) } }
  return { '~standard': standard }
}

/**
 * In a workflow: waits for several events with this name, and returns them as one array, in order. Use it for a digest or a debounce:
 *
 * ```ts
 * const notes = await receiveBatch('note', { most: 100, quiet: '5m', longest: '1h' })
 * ```
 *
 * The batch has at least one event and counts as one step. Further events wait for the next batch. `quiet` and `longest` count from when
 * the events were sent; without either, the wait ends with the first event, and you get all that are stored by then.
 *
 * The wait ends after `within` at the latest, and throws `Expired` if no event arrived. If the schema rejects some events, it throws
 * `RejectedEvents`, which contains the valid ones.
 */
export function receiveBatch<T = unknown>(name: string, options: BatchOptions<T>): Wait<T[]> {
  const run = runningWorkflow('receiveBatch', "collect the events in the actor's state")
  if (!Number.isSafeInteger(options?.most)) throw new TypeError("receiveBatch needs the option most, the largest number of events in a batch: write receiveBatch(name, { most: 100, quiet: '5m' })")
  for (const other in options) if (!names.includes(other)) throw new TypeError(`receiveBatch has no option ${other}: use ${names.join(', ')}`)
  const [quiet, longest] = [options.quiet, options.longest].map(time => (time === undefined ? time : seconds(time)))
  const validator = validatorOf(options.schema)
  const m = { ...questionOf(run, name, undefined, options), batch: { most: options.most, quiet, longest } }
  return begin(run, 'receiveBatch', m, validator && listOf(validator))
}
