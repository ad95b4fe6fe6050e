// The runs of a workflow, their labels and their steps.

import { context, maybeRunning, outside } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { text, type Fields } from '../wire/messages.js'
import type { Status } from './cancel.js'
import { link } from './process.js'
import { request } from './request.js'

/** Selects runs for `Workflow.runs`. */
export interface RunFilter {
  /** Reads only the run with this id, however many runs there are. */
  id?: string
  status?: Status['status'] | Status['status'][]
  labels?: Record<string, string>
  /** The name of a step at which they work, wait or have stopped. */
  at?: string
  /** The version of the application that has begun them, or `none`. */
  release?: string
  /** Created, ended or parked at this time or later. */
  since?: Date
  /** Created before this time. */
  until?: Date
  /** Lets `since` and `until` bound only this time, so that adjacent ranges have no run in common. */
  by?: 'created' | 'ended'
  /** At most 10,000. Default: 100. */
  limit?: number
}

/** A run that `Workflow.runs` has found. */
export interface RunInfo extends Pick<Status, 'status' | 'why'> {
  id: string
  /** Those of `setLabel`, and those of its start (`withLabel`) without the trace context. */
  labels: Record<string, string>
  /** The steps at which it works or waits. Of a parked or failed run: where it has stopped. */
  at: string[]
  release: string
  created: Date
  ended?: Date
}

/** A step of a run, as `Workflow.steps` returns it. */
export interface StepInfo {
  /** Such as `remind`, and `remind#2` when the name comes again. */
  name: string
  kind: 'action' | 'call' | 'tell' | 'offer' | 'schedule' | 'cancel' | 'delegate' | 'sleep' | 'question'
  status: Exclude<Status['status'], 'scheduled'>
  /** The idempotency key of an action, or the invocation of a call, a tell or a delegate. */
  id?: string
  /** Plain JSON of up to 120 bytes. `excerpt` has the beginning of a longer input. */
  input?: unknown
  excerpt?: string
  /** Plain JSON of up to 4 KiB. `size` has the bytes of a longer result. */
  value?: unknown
  size?: number
  error?: string
  /** The action has no result, and may have happened. */
  doubt?: boolean
  tries?: number
  /** What an action without a value has saved last with `saveProgress`, as plain JSON of up to 4 KiB. */
  progress?: unknown
  began: Date
  ended?: Date
  /** The end of an open sleep, the expiry of an open question, or the next try of an action. */
  until?: Date
}

/** @internal Calls a function of operators in the engine. */
export function operate<T>(name: string, input: Fields, convert?: (value: unknown) => T | Promise<T>): Promise<T> {
  link().need('operate')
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

/** @internal Returns the input of a list. A workflow records its text, so the order of the members must stay. */
export function filterOf(workflow: string, { status = [], ...filter }: RunFilter): Fields {
  for (const [key, value] of Object.entries(filter.labels ?? {})) text(`the label ${key}`, value) // undefined would select all runs
  if ('id' in filter) text('the id of a run', filter.id!)
  for (const name of ['since', 'until'] as const) {
    const time = filter[name]
    if (time !== undefined && !Number.isFinite(time?.getTime?.())) throw new TypeError(`${name} must be a valid Date; it is ${time}`)
  }
  return { ...filter, workflow, status: [status].flat().join() }
}

/** @internal */
export const runsOf = (workflow: string, filter: RunFilter): Promise<RunInfo[]> => read('runs', filterOf(workflow, filter), withDates<RunInfo>)

/** @internal */
export const stepsOf = (workflow: string, id: string): Promise<StepInfo[]> => read('steps', { workflow, id: text('the id of a run', id) }, withDates<StepInfo>)

/**
 * Sets a label of the present run of a workflow, by which lists find the run. An empty value removes the label. A label is no step, so a
 * release may add it for open runs. Unlike `withLabel` it is not passed on. A run may use 32 keys, and a key or a value has at most 256 bytes.
 */
export function setLabel(key: string, value: string): void {
  const run = maybeRunning('setLabel')
  if (!run?.inWorkflow) throw misuse('bad_method', 'setLabel works only in a workflow: an actor is found by an index')
  run.link.need('operate')
  run.effect({ op: 'label', name: text('the key of a label', key), text: value === '' ? '' : text(`the label ${key}`, value) })
}
