// Cancellations, the status of an invocation, and methods that run at every end of an invocation.

import { maybeRunning, running } from '../running/context.js'
import type { Failure } from '../wire/errors.js'
import { text, type Fields, type Fn } from '../wire/messages.js'
import { actorOf, targetOf } from './actor.js'
import { link } from './process.js'
import { request } from './request.js'

/** The current state of a workflow run or a method call, from `Invocation.status()`. */
export interface Status {
  /** `parked` means paused until a fix or an operator's command. */
  status: 'scheduled' | 'queued' | 'running' | 'waiting' | 'retrying' | 'parked' | 'failed' | 'done' | 'canceled'
  /** For people to read: why the invocation has not ended yet, or the error with which it ended. */
  why: string
  /** The actor of its current or last step, as `Type/id`. */
  actor: string
  method: string
  step: number
  attempts: number
  deadline?: Date
  /** While it waits for several children or events: how many have a result, how many failed, and how many there are. */
  progress?: { answered: number; failed: number; total: number }
}

const reasonOf = (reason?: string): string | undefined => (reason === undefined || reason === '' ? undefined : text('a reason', reason))

/** @internal */
export function stop(id: string, token?: string, reason?: string): Promise<void> {
  return request({ op: 'stop', invs: [text('an id', id)], run_token: token, reason: reasonOf(reason) }, () => {})
}

/** @internal */
export function statusOf(id: string, token?: string): Promise<Status> {
  return request({ op: 'status', inv: text('an id', id), run_token: token }, value => {
    const { status, why = '', type, actor, method, step, attempts, deadline, progress } = value as Fields
    return { status, why, actor: `${type}/${actor}`, method, step, attempts, deadline: deadline && new Date(deadline as string), ...(progress ? { progress } : {}) } as Status
  })
}

/**
 * Cancels the invocation that is running on this actor, and the invocations that are waiting there for events. Calls that are still queued
 * run as usual. See `Invocation.cancel` for what a cancellation does.
 *
 * If there is nothing to cancel, it silently does nothing. For a workflow, prefer `cancelRun`, which tells you.
 */
export function cancel(actor: object, reason?: string): Promise<void> {
  return cancelHolders(actor, reason, false, () => {})
}

/**
 * Requests cancellation of a workflow run: `await cancelRun(order.ref('17'), 'the customer changed their mind')`. Resolves to false if
 * there is no open run with that id. See `Invocation.cancel` for what a cancellation does.
 *
 * If the cancellation may arrive before the run starts, pass `orWait: true`. Pawl then stores it, and the run ends as canceled before its
 * code starts. If the run has already ended, or does not start within 7 days, Pawl lists that in `pawl problems`.
 */
export function cancelRun(run: Fn, reason?: string, { orWait = false }: { orWait?: boolean } = {}): Promise<boolean> {
  return cancelHolders(run, reason, orWait, found => found)
}

function cancelHolders<T>(actor: object, reason: string | undefined, waits: boolean, result: (found: boolean) => T): Promise<T> {
  const [run, to, why] = [maybeRunning('cancel'), actorOf(actor), reasonOf(reason)]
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
 * Registers a method of this actor that runs once when the current invocation ends, whether it succeeds, fails or is canceled:
 * `defer(this.release)`. It is like a `finally` that survives crashes and tail calls.
 *
 * The method gets `{ error }` if the invocation failed. It cannot be canceled. If the invocation ends on this actor, the method runs before
 * the actor's next call.
 */
export function defer(method: (end: { value: undefined; error?: undefined } | { value?: undefined; error: Failure }) => unknown): void {
  const run = running('defer')
  run.effect({ op: 'defer', ...targetOf(method) })
}
