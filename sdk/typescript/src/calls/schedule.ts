// Schedules and topics. In a method, their changes are recorded with the outcome, and need no await.

import { actorOf, targetOf } from './actor.js'
import type { Args, Method } from './calls.js'
import { link } from './process.js'
import { request } from './request.js'
import { maybeRunning, running } from '../running/context.js'
import { data } from '../values/data.js'
import { moment, seconds, text, type Duration, type Fields, type Fn } from '../wire/messages.js'

function change(m: Fields): Promise<void> {
  const run = maybeRunning(String(m['op']))
  return run ? Promise.resolve(run.effect(m)) : request(m, () => {})
}

const need = (ability: string): void => (maybeRunning('schedule')?.link ?? link()).need(ability)

const actorOrSelf = (what: string, actor?: object) => (actor ? actorOf(actor) : running(`${what} without an actor`).message.to)

/** How many of the firings run that were due while the engine was down. Default: `once`. */
type Missed = { misfire?: 'once' | 'all' | 'none' }

/**
 * What a firing of a workflow does while an earlier run of the schedule, or its undo, is open. A skipped firing is a run that ends as
 * canceled. While one firing waits, further firings are skipped, except with `misfire: 'all'`. Default: `allow`.
 */
type Overlapping = { overlap?: 'allow' | 'skip' | 'wait' }

/** A deadline for each firing. It counts from the moment at which the firing is made, and includes the wait for an earlier run or a limit. */
type Deadline = { within?: Duration }

/** A cron expression in UTC, one in a time zone, a period, or one time. Calendar months keep the day and the time of `from`, which is the first firing, or else of now. */
export type When = string | (Missed & Overlapping & Deadline & ({ cron: string; zone?: string } | { months: number; zone?: string; from?: Date } | { every: Duration; after?: Duration | Date } | { after: Duration | Date }))

/** Runs a method at set times. It replaces the actor's schedule with the same name; to set a repeating one again changes nothing. */
export function schedule<I extends unknown[]>(name: string, when: When, method: Method<I>, ...input: Args<I>): Promise<void>
export function schedule(name: string, when: When, method: Fn, input?: unknown): Promise<void> {
  const w: Missed & Overlapping & Deadline & { cron?: string; zone?: string; every?: Duration; after?: Duration | Date; months?: number; from?: Date } = typeof when === 'string' ? { cron: when } : when
  if (w.months !== undefined) {
    if (!Number.isInteger(w.months) || w.months < 1 || w.months > 1200) throw new TypeError(`the number of months must be an integer from 1 to 1200, not ${w.months}`)
    if (w.from !== undefined && !(w.from instanceof Date)) throw new TypeError(`from of the schedule "${name}" must be a Date`)
    need('retries')
  }
  const overlap = w.overlap === 'allow' ? undefined : w.overlap?.toString()
  if (overlap) need('overlap')
  const within = w.within === undefined ? undefined : seconds(w.within)
  if (within) need('schedules')
  const times = { months: w.months, cron: w.cron?.toString(), zone: w.zone?.toString(), every: w.every === undefined ? w.every : seconds(w.every), ...moment(w.months ? w.from : w.after) }
  return change({ op: 'schedule', name: text('the name of a schedule', name), ...targetOf(method, input), ...times, misfire: w.misfire?.toString(), overlap, each_within: within })
}

/** Removes a schedule of an actor, by default of the running one. */
export const unschedule = (name: string, actor?: object): Promise<void> =>
  change({ op: 'unschedule', name: text('the name of a schedule', name), to: actorOrSelf('unschedule', actor) })

/** Each subscribed actor receives every event exactly once, and all of them in the same order. */
export interface Topic<E> {
  publish(event: E): Promise<void>
  subscribe(method: (event: E) => unknown): Promise<void>
  /** Ends the subscription of an actor, by default of the running one. */
  unsubscribe(actor?: object): Promise<void>
}

/** Names a topic, which needs no creation: `const orders = topic<Order>('orders')`. */
export function topic<E>(name: string): Topic<E> {
  text('the name of a topic', name)
  return {
    publish: event => change({ op: 'publish', topic: name, input: data('the event', event) }),
    subscribe: method => change({ op: 'subscribe', topic: name, ...targetOf(method) }),
    unsubscribe: actor => change({ op: 'unsubscribe', topic: name, to: actorOrSelf('unsubscribe', actor) }),
  }
}
