// Batches of events.

import { runningWorkflow } from '../running/context.js'
import { incomplete, inputShapeOf, parsed, validatorOf, type Schema } from '../values/shape.js'
import { PawlError } from '../wire/errors.js'
import { seconds, type Duration } from '../wire/messages.js'
import { questionOf, type AskOptions } from './question.js'
import { countListeners } from './races.js'
import { begin, type Wait } from './waits.js'

/** The options of `receiveBatch`. The schema and the example are those of one event. */
export interface BatchOptions<T> extends AskOptions<T> {
  /** The batch is complete with this number of events, from 1 to 1,000, or with the event that reaches 1 MiB. */
  most: number
  /** It is complete when no event has come for this time. */
  quiet?: Duration
  /** It is complete this long after its first event. */
  longest?: Duration
}

const names = ['most', 'quiet', 'longest', 'within', 'schema', 'example']

/** The error `bad_payload` of a batch in which the schema has rejected some events. The run has received all events of the batch. */
export class RejectedEvents<T = unknown> extends PawlError {
  /**
   * @param accepted the other events, in their order
   * @param rejected the rejected events, as they were sent
   */
  constructor(message: string, readonly accepted: T[], readonly rejected: unknown[]) {
    super('bad_payload', message)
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
 * Lets a workflow wait for the events with a name, and returns at least one, in their order:
 * `await receiveBatch('note', { most: 100, quiet: '5m', longest: '1h' })`.
 *
 * It is one step, and further events wait for the next batch. The times count from the moments at which the events were sent. Without
 * `quiet` and `longest`, the batch has the events that are there. It ends after `within` at the latest, and throws `Expired` if it has no event.
 * If the schema rejects some events, it throws `RejectedEvents`, which has the others.
 */
export function receiveBatch<T = unknown>(name: string, options: BatchOptions<T>): Wait<T[]> {
  const run = runningWorkflow('receiveBatch', "collect the events in the actor's state")
  if (!Number.isSafeInteger(options?.most)) throw new TypeError("receiveBatch needs the most events of a batch: write receiveBatch(name, { most: 100, quiet: '5m' })")
  for (const other in options) if (!names.includes(other)) throw new TypeError(`receiveBatch has the option ${other}: use ${names.join(', ')}`)
  const [quiet, longest] = [options.quiet, options.longest].map(time => (time === undefined ? time : seconds(time)))
  const validator = validatorOf(options.schema)
  run.link.need('replies')
  const m = { ...questionOf(run, name, undefined, options), batch: { most: options.most, quiet, longest } }
  return countListeners(begin(run, 'receiveBatch', m, validator && listOf(validator)))
}
