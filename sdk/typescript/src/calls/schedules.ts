// Lists, pauses, triggers and backfills schedules. A workflow records a list, and makes the other calls in an action.

import { randomUUID } from 'node:crypto'
import { actorOf } from './actor.js'
import { link } from './process.js'
import { read } from './runs.js'
import { Workflow } from './workflow.js'
import { text, type Fields } from '../wire/messages.js'

/** A schedule that `schedules` has found. */
export interface ScheduleInfo {
  /** The id in the reference for which it was set. */
  id: string
  name: string
  paused: boolean
  /** When the next firing is due; absent during a pause. */
  next?: Date
  last?: Date
  /** The period in milliseconds. */
  every?: number
  /** For calendar months it has the form `@every 1 months from 2027-01-31T09:00:00`. */
  cron?: string
  zone?: string
  overlap: 'allow' | 'skip' | 'wait'
  /** The deadline of each firing, in milliseconds. */
  within?: number
}

function operate<T>(operation: string, input: Fields, convert = (value: unknown) => value as T): Promise<T> {
  link().need('schedules')
  return read(operation, input, convert)
}

const named = (name: string, actor: object): Fields => ({ to: actorOf(actor), name: text('the name of a schedule', name) })

function infoOf(item: Fields): ScheduleInfo {
  const info = { ...item }
  for (const time of ['next', 'last']) if (time in item) info[time] = new Date(item[time] as string)
  for (const duration of ['every', 'within']) if (duration in item) info[duration] = (item[duration] as number) * 1000
  return info as unknown as ScheduleInfo
}

/** Lists the schedules of a reference, or all those of a workflow, by id and name: `await schedules(report.ref('acme'))`, `await schedules(report)`. */
export async function schedules(of: object): Promise<ScheduleInfo[]> {
  const [type, id] = of instanceof Workflow ? [of.name] : actorOf(of)
  const all: ScheduleInfo[] = []
  let cursor: string | undefined
  do {
    const page = await operate<{ schedules: Fields[]; next?: string }>('schedules', { type, id, cursor })
    for (const item of page.schedules) all.push(infoOf(item))
    cursor = page.next
  } while (cursor)
  return all
}

/** Stops the firings of a schedule until `unpauseSchedule`, also if it is set again meanwhile. It throws `not_found` if there is no such schedule. */
export const pauseSchedule = (name: string, actor: object): Promise<void> => operate('pause_schedule', { ...named(name, actor), paused: true }, () => {})

/** Lets a paused schedule continue with its next time. */
export const unpauseSchedule = (name: string, actor: object): Promise<void> => operate('pause_schedule', { ...named(name, actor), paused: false }, () => {})

/**
 * Fires a schedule now, also during a pause, and returns the id of the run, or '' for an actor's method. The firing obeys overlap and limits.
 * Triggers with the same key fire once, so pass a key in code that can run again, such as an action.
 */
export const triggerSchedule = (name: string, actor: object, options: { key?: string } = {}): Promise<string> =>
  operate('trigger_schedule', { ...named(name, actor), key: text('the key of a trigger', options.key ?? randomUUID()) })

/**
 * Starts a run for each time of a workflow's schedule from one time up to, but not including, another. It returns the ids of the runs that it
 * has started, and of those that it has found. A firing that was skipped or canceled before it began, or whose `keep` is over, gets a new run.
 * It throws `bad_payload` for a range with a firing in the future, or with over 1,000 firings.
 */
export function backfillSchedule(name: string, actor: object, from: Date, until: Date): Promise<{ started: string[]; found: string[] }> {
  for (const time of [from, until]) if (!Number.isFinite(time?.getTime?.())) throw new TypeError(`the range of a backfill needs two valid Dates; it has ${time}`)
  return operate('backfill_schedule', { ...named(name, actor), key: randomUUID(), from, until })
}
