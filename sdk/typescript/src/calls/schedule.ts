// Schedules and topics. In a method, their changes are recorded with the outcome, and need no await.

import { actorOf, targetOf } from './actor.js'
import type { Args, Method } from './calls.js'
import { request } from './request.js'
import { maybeRunning, running } from '../running/context.js'
import { data } from '../values/data.js'
import { moment, seconds, text, type Duration, type Fields, type Fn, type Time } from '../wire/messages.js'
import { dateOf, zoneOf } from '../wire/temporal.js'

function change(m: Fields): Promise<void> {
  const run = maybeRunning(String(m['op']))
  return run ? Promise.resolve(run.effect(m)) : request(m, () => {})
}

const actorOrSelf = (what: string, actor?: object) => (actor ? actorOf(actor) : running(`${what} without an actor`).message.to)

/** What to do about the firings that were missed while the engine was down: run one of them, all, or none. Default: `once`. */
type Missed = { misfire?: 'once' | 'all' | 'none' }

/**
 * What a workflow's schedule does if it is due while an earlier run of the schedule, or that run's undo, is still open.
 *
 * With `in_order`, the default, the firing waits while that run executes or retries, but not while it is parked or waits for an event or a
 * timer. `allow` starts the firing at once. `skip` records it as a canceled run. `wait` lets one firing wait for the end of that run and
 * skips further ones, unless you set `misfire: 'all'`.
 */
type Overlapping = { overlap?: 'in_order' | 'allow' | 'skip' | 'wait' }

/** A deadline for each firing. It counts from the firing, so it includes any wait for an earlier run or for a limit. */
type Deadline = { within?: Duration }

/**
 * When a schedule fires:
 *
 * - `'0 9 * * *'`: a cron expression, in UTC.
 * - `{ cron: '0 9 * * *', zone: 'Europe/Berlin' }`: a cron expression in a time zone.
 * - `{ every: '1h' }`: at a fixed interval.
 * - `{ months: 1, from }`: every so many calendar months, on the day and at the time of `from`, which is the first firing. Without `from`,
 *   the current day and time are used. Without `zone`, the zone of a `Temporal.ZonedDateTime` is used.
 * - `{ after: '3d' }`: once, after a delay or at a time.
 *
 * The object forms also take `misfire`, `overlap` and `within`.
 */
export type When = string | (Missed & Overlapping & Deadline & ({ cron: string; zone?: string } | { months: number; zone?: string; from?: Time } | { every: Duration; after?: Duration | Time } | { after: Duration | Time }))

/**
 * Runs a workflow or a method on a durable schedule: `await schedule('daily', '0 9 * * *', report.ref('acme'))`.
 *
 * It replaces the schedule with the same name on that reference. Setting the same repeating schedule again changes nothing, so you can call
 * it at every startup. In a method, it takes effect only if the method succeeds.
 */
export function schedule<I extends unknown[]>(name: string, when: When, method: Method<I>, ...input: Args<I>): Promise<void>
export function schedule(name: string, when: When, method: Fn, input?: unknown): Promise<void> {
  const w: Missed & Overlapping & Deadline & { cron?: string; zone?: string; every?: Duration; after?: Duration | Time; months?: number; from?: Time } = typeof when === 'string' ? { cron: when } : when
  if (w.months !== undefined) {
    if (!Number.isInteger(w.months) || w.months < 1 || w.months > 1200) throw new TypeError(`the number of months must be an integer from 1 to 1200, not ${w.months}`)
    if (w.from !== undefined && !dateOf(w.from)) throw new TypeError(`from of the schedule "${name}" must be a Date, a Temporal.Instant or a Temporal.ZonedDateTime`)
  }
  const overlap = w.overlap === 'in_order' ? undefined : w.overlap?.toString()
  const within = w.within === undefined ? undefined : seconds(w.within)
  const times = { months: w.months, cron: w.cron?.toString(), zone: w.zone?.toString() ?? zoneOf(w.from), every: w.every === undefined ? w.every : seconds(w.every), ...moment(w.months ? w.from : w.after) }
  return change({ op: 'schedule', name: text('the name of a schedule', name), ...targetOf(method, input), ...times, misfire: w.misfire?.toString(), overlap, each_within: within })
}

/** Deletes the schedule with this name. Pass the reference that it was set for; in a method, the default is the running actor. */
export const unschedule = (name: string, actor?: object): Promise<void> =>
  change({ op: 'unschedule', name: text('the name of a schedule', name), to: actorOrSelf('unschedule', actor) })

/** A durable publish/subscribe topic. Each subscribed actor receives every event exactly once, and all subscribers see the same order. */
export interface Topic<E> {
  /** Sends an event to all subscribers. In a method, it is sent only if the method succeeds. */
  publish(event: E): Promise<void>
  /** Subscribes a method of an actor, which is then called with each event: `orders.subscribe(this.onOrder)`. */
  subscribe(method: (event: E) => unknown): Promise<void>
  /** Ends the subscription of an actor. In a method, the default is the running actor. */
  unsubscribe(actor?: object): Promise<void>
}

/** Returns the publish/subscribe topic with this name: `const orders = topic<Order>('orders')`. You do not need to create it first. */
export function topic<E>(name: string): Topic<E> {
  text('the name of a topic', name)
  return {
    publish: event => change({ op: 'publish', topic: name, input: data('the event', event) }),
    subscribe: method => change({ op: 'subscribe', topic: name, ...targetOf(method) }),
    unsubscribe: actor => change({ op: 'unsubscribe', topic: name, to: actorOrSelf('unsubscribe', actor) }),
  }
}
