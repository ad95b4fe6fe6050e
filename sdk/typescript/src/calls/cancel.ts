// Cancels, the status of an invocation, and methods that run at every end of one.

import { maybeRunning, running } from '../running/context.js'
import type { Failure } from '../wire/errors.js'
import { text, type Fields, type Fn } from '../wire/messages.js'
import { actorOf, targetOf } from './actor.js'
import { link } from './process.js'
import { request } from './request.js'

/** An invocation as it is now. */
export interface Status {
  status: 'scheduled' | 'queued' | 'running' | 'waiting' | 'retrying' | 'parked' | 'failed' | 'done' | 'canceled'
  /** Explains why it has not ended, or with which error it has. */
  why: string
  /** The actor of its current or last step, as `Type/id`. */
  actor: string
  method: string
  step: number
  attempts: number
  deadline?: Date
  /** While it waits for many: how many of them have their answer. */
  progress?: { answered: number; failed: number; total: number }
}

const reasonOf = (reason?: string): string | undefined => (reason === undefined || reason === '' ? undefined : text('a reason', reason))

/** @internal */
export function stop(id: string, token?: string, reason?: string): Promise<void> {
  link().need('cancel')
  return request({ op: 'stop', invs: [text('an id', id)], run_token: token, reason: reasonOf(reason) }, () => {})
}

/** @internal */
export function statusOf(id: string, token?: string): Promise<Status> {
  link().need('cancel')
  return request({ op: 'status', inv: text('an id', id), run_token: token }, value => {
    const { status, why = '', type, actor, method, step, attempts, deadline, progress } = value as Fields
    return { status, why, actor: `${type}/${actor}`, method, step, attempts, deadline: deadline && new Date(deadline as string), ...(progress ? { progress } : {}) } as Status
  })
}

/**
 * Cancels the invocation that holds an actor, and those that wait there for answers: see `Invocation.cancel`.
 * It does nothing if there is none: for a run, `cancelRun` says so. Requests that are queued behind the holder still run.
 */
export function cancel(actor: object, reason?: string): Promise<void> {
  return cancelHolders(actor, reason, false, () => {})
}

/**
 * Cancels the run of a workflow as `cancel` does, and reports whether it has found an open run.
 *
 * With `orWait`, a cancel that finds none waits for its run, as an offer does. That run then ends as canceled before its code begins.
 * If the run has ended already, or does not start within 7 days, operators get a report.
 */
export function cancelRun(run: Fn, reason?: string, { orWait = false }: { orWait?: boolean } = {}): Promise<boolean> {
  if (orWait) link().need('replies')
  return cancelHolders(run, reason, orWait, found => found)
}

function cancelHolders<T>(actor: object, reason: string | undefined, waits: boolean, result: (found: boolean) => T): Promise<T> {
  const [run, to, why] = [maybeRunning('cancel'), actorOf(actor), reasonOf(reason)]
  link().need('cancel')
  const work = (async () => {
    const invs = (await link().value({ op: 'holders', to }, run)) as string[]
    const waiting = { op: 'offer', to, cancels: true, reason: why }
    if (invs.length > 0) await link().value({ op: 'stop', invs, reason: why }, run)
    else if (waits) await (run ? run.effect(waiting) : link().value(waiting))
    return result(invs.length > 0)
  })()
  return run ? run.track('cancel', work) : work
}

/**
 * Runs a method of this actor once when the invocation ends, at whichever step and however it ends. Its input has the
 * `error` of the invocation, if there is one. If the last step is on this actor, it runs before the next request
 * here. A cancel does not reach it.
 */
export function defer(method: (end: { value: undefined; error?: undefined } | { value?: undefined; error: Failure }) => unknown): void {
  const run = running('defer')
  run.link.need('cancel')
  run.effect({ op: 'defer', ...targetOf(method) })
}
