// Lists, pauses, triggers and backfills schedules. A workflow records a list, and makes the other calls in an action.

import { randomUUID } from 'node:crypto'
import { actorOf } from './actor.js'
import { read } from './runs.js'
import { Workflow } from './workflow.js'
import { text, type Fields } from '../wire/messages.js'
import { dateOf, type Time } from '../wire/temporal.js'

/** One schedule, as `schedules` lists it. */
export interface ScheduleInfo {
  /** The id in the reference that the schedule was set for, such as `acme` in `report.ref('acme')`. */
  id: string
  name: string
  paused: boolean
  /** When the schedule fires next. It is absent while the schedule is paused. */
  next?: Date
  last?: Date
  /** The interval in milliseconds, if the schedule has one. */
  every?: number
  /** The cron expression. A schedule in calendar months has the form `@every 1 months from 2027-01-31T09:00:00`. */
  cron?: string
  zone?: string
  overlap: 'in_order' | 'allow' | 'skip' | 'wait'
  /** The deadline of each firing, in milliseconds. */
  within?: number
}

function operate<T>(operation: string, input: Fields, convert = (value: unknown) => value as T): Promise<T> {
  return read(operation, input, convert)
}

const named = (name: string, actor: object): Fields => ({ to: actorOf(actor), name: text('the name of a schedule', name) })

function infoOf(item: Fields): ScheduleInfo {
  const info = { ...item }
  for (const time of ['next', 'last']) if (time in item) info[time] = new Date(item[time] as string)
  for (const duration of ['every', 'within']) if (duration in item) info[duration] = (item[duration] as number) * 1000
  return info as unknown as ScheduleInfo
}

/**
 * Lists schedules, ordered by id and name. `schedules(report.ref('acme'))` lists those of one reference, and `schedules(report)` all those
 * of a workflow.
 */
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

/**
 * Pauses a schedule until you call `unpauseSchedule`. Calling `schedule` again does not unpause it, so a restart leaves it paused. Throws
 * `not_found` if there is no such schedule.
 */
export const pauseSchedule = (name: string, actor: object): Promise<void> => operate('pause_schedule', { ...named(name, actor), paused: true }, () => {})

/** Unpauses a schedule, which then fires at its next regular time. */
export const unpauseSchedule = (name: string, actor: object): Promise<void> => operate('pause_schedule', { ...named(name, actor), paused: false }, () => {})

/**
 * Fires a schedule once, now, even if it is paused. Returns the id of the workflow run, or '' if the schedule calls a method. The
 * schedule's `overlap` and any limits still apply.
 *
 * Triggers with the same `key` fire only once. So pass a key in code that may be retried, such as an action.
 */
export const triggerSchedule = (name: string, actor: object, options: { key?: string } = {}): Promise<string> =>
  operate('trigger_schedule', { ...named(name, actor), key: text('the key of a trigger', options.key ?? randomUUID()) })

export interface BackfillOptions {
  /** Also starts the firings that may have run before. */
  repeat?: boolean
}

/**
 * Runs a workflow's schedule for a past period, for example after an outage. It starts one run for each scheduled time from `from` up to,
 * but not including, `until`. It returns the ids of the runs that it `started`, and of the existing runs that it `found`.
 *
 * A time gets a new run if its firing was skipped, or was canceled before it started.
 *
 * It throws `bad_payload`, and starts nothing, if the range has a firing in the future, over 1,000 firings, or a firing that may have run
 * before: its run was purged or is older than the workflow's `keep`, or the schedule had other times then. With `repeat`, such a firing
 * runs again.
 */
export function backfillSchedule(name: string, actor: object, from: Time, until: Time, options: BackfillOptions = {}): Promise<{ started: string[]; found: string[] }> {
  for (const time of [from, until]) if (!Number.isFinite(dateOf(time)?.getTime())) throw new TypeError(`the range of a backfill needs two valid Dates; it has ${time}`)
  return operate('backfill_schedule', { ...named(name, actor), key: randomUUID(), from: dateOf(from), until: dateOf(until), repeat: options.repeat || undefined })
}
