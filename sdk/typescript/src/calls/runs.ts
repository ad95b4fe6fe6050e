// The runs of a workflow, their labels and their steps.

import { context, maybeRunning, outside } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { text, type Fields } from '../wire/messages.js'
import { dateOf, type Time } from '../wire/temporal.js'
import type { Status } from './cancel.js'
import { request } from './request.js'

/** The filter of `Workflow.runs`. A run must match all fields that you set. */
export interface RunFilter {
  /** Only the run with this id. This is a direct lookup, however many runs there are. */
  id?: string
  /** Only runs with this status, or with one of these. */
  status?: Status['status'] | Status['status'][]
  /** Only runs that have all these labels. See `setLabel`. */
  labels?: Record<string, string>
  /** Only runs that are working, waiting or stopped at the step with this name. */
  at?: string
  /** Only runs that this version of your application started. `none` selects runs that were started without a version. */
  release?: string
  /** Only runs that were created, ended or parked at this time or later. */
  since?: Time
  /** Only runs that were created before this time. */
  until?: Time
  /** Applies both `since` and `until` to only the creation time or only the end time, so that adjacent ranges never share a run. */
  by?: 'created' | 'ended'
  /** The largest number of runs to return, up to 10,000. Default: 100. */
  limit?: number
}

/** A summary of one workflow run, from `Workflow.runs`. */
export interface RunInfo extends Pick<Status, 'status' | 'why'> {
  id: string
  /** The labels from `setLabel`, and those that its start had from `withLabel`, except for the trace context. */
  labels: Record<string, string>
  /** The names of the steps at which the run is working or waiting. For a parked or failed run, the step at which it stopped. */
  at: string[]
  /** The version of your application that started the run. */
  release: string
  created: Date
  ended?: Date
}

/** One step of a run, from `Workflow.steps`. */
export interface StepInfo {
  /** The name of the step, such as `remind`. A repeated name gets a number: `remind#2`. */
  name: string
  /** `question` is a wait for an event, `offer` a sent event, and `delegate` a child. */
  kind: 'action' | 'call' | 'tell' | 'offer' | 'schedule' | 'cancel' | 'delegate' | 'sleep' | 'question'
  status: Exclude<Status['status'], 'scheduled'>
  /** For an action, its idempotency key. For a call, a tell or a child, the id of that invocation. */
  id?: string
  /** The input as plain JSON, if it has at most 120 bytes. Otherwise `excerpt` has its beginning. */
  input?: unknown
  excerpt?: string
  /** The result as plain JSON, if it has at most 4 KiB. Otherwise `size` has its length in bytes. */
  value?: unknown
  size?: number
  error?: string
  /** True if the action has no result, but may have taken effect. */
  doubt?: boolean
  /** The number of attempts of the action. */
  tries?: number
  /** For an action without a result: the last value that it passed to `saveProgress`, as plain JSON of up to 4 KiB. */
  progress?: unknown
  began: Date
  ended?: Date
  /** When an open sleep ends, when an open wait for an event times out, or when an action is retried next. */
  until?: Date
}

/** @internal Calls a function of operators in the engine. */
export function operate<T>(name: string, input: Fields, convert?: (value: unknown) => T | Promise<T>): Promise<T> {
  return request({ op: 'operate', name, input }, convert)
}

const times = new Set(['created', 'began', 'ended', 'until'])

/** @internal */
export const withDates = <T>(items: unknown): T[] =>
  (items as Fields[]).map(item => Object.fromEntries(Object.entries(item).map(([k, v]) => [k, times.has(k) ? new Date(v as string) : v])) as T)

/** @internal Is `operate` for a list. An action reads as a client does, unless its code can continue as code of the method. */
export function read<T>(name: string, input: Fields, convert: (value: unknown) => T | Promise<T>): Promise<T> {
  const c = context.getStore()
  const ask = (): Promise<T> => operate(name, input, convert)
  return c?.action && !c.try?.leave ? outside(ask) : ask()
}

/** @internal Returns the input of a list. A workflow records its text, so the order of the fields must stay. */
export function filterOf(workflow: string, { status = [], ...filter }: RunFilter): Fields {
  for (const [key, value] of Object.entries(filter.labels ?? {})) text(`the label ${key}`, value) // undefined would select all runs
  if ('id' in filter) text('the id of a run', filter.id!)
  for (const name of ['since', 'until'] as const) {
    const time = filter[name]
    if (time === undefined) continue
    const date = dateOf(time)
    if (!Number.isFinite(date?.getTime())) throw new TypeError(`${name} must be a valid Date; it is ${time}`)
    filter[name] = date
  }
  return { ...filter, workflow, status: [status].flat().join() }
}

/** @internal */
export const runsOf = (workflow: string, filter: RunFilter): Promise<RunInfo[]> => read('runs', filterOf(workflow, filter), withDates<RunInfo>)

/** @internal */
export const stepsOf = (workflow: string, id: string): Promise<StepInfo[]> => read('steps', { workflow, id: text('the id of a run', id) }, withDates<StepInfo>)

/**
 * In a workflow: labels the current run, so that you can search for it. After `setLabel('customer', 'ann')`,
 * `order.runs({ labels: { customer: 'ann' } })` finds the run. An empty value removes the label.
 *
 * A label is not a step, so you can add this call while runs are open. Unlike `withLabel`, it is not passed on to calls and children. A run
 * may use 32 keys, and a key or a value may have 256 bytes.
 */
export function setLabel(key: string, value: string): void {
  const run = maybeRunning('setLabel')
  if (!run?.inWorkflow) throw misuse('bad_method', 'setLabel works only in a workflow: to search for actors, list a field in static indexes, and use find')
  run.effect({ op: 'label', name: text('the key of a label', key), text: value === '' ? '' : text(`the label ${key}`, value) })
}
