// Offers that get a reply.

import { context, runningWorkflow } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { placeholder } from '../running/placeholder.js'
import type { Run } from '../running/run.js'
import { valueOf } from '../values/data.js'
import { errorOf, ofParkedRun, PawlError } from '../wire/errors.js'
import { seconds, text, type Duration, type Fields, type Fn } from '../wire/messages.js'
import { undoOf, type Undo } from './calls.js'
import { declaredOf } from './declaration.js'
import { offerOf, type OfferOptions } from './many.js'
import { link } from './process.js'

/** The options of `request`. */
export interface RequestOptions<I = unknown> extends Omit<OfferOptions<I>, 'unlessEnded'> {
  /**
   * How long to wait for the reply. A client then gets `outcome_unknown`, and the request stays open. A workflow withdraws the request, and
   * gets `Expired`.
   */
  timeout?: Duration
  /** In a workflow: an undo (compensation) for the effect of the request, as for an action. */
  undo?: Undo
}

/**
 * Sends an event to a workflow run, and waits for the run's `reply` (an update):
 * `await request(checkout.ref(id), 'coupon', code, { key })`. If you repeat a request with the same key, you get the first reply again.
 *
 * It throws a `PawlError` with one of these codes:
 *
 * - `not_found`: the run ended without receiving the request.
 * - `bad_payload`: the run's schema rejects the value.
 * - `no_reply`: the run received the request, and then ended or made a tail call without replying.
 * - `parked`: the run is waiting for an operator.
 *
 * In a workflow, a request is a step and takes no key. It keeps waiting while the other run is parked. A cancellation withdraws it, or
 * waits for its end if the other run has received it. In a method, call `request` inside `act`, with the action's key.
 */
export function request<R = unknown, W extends Fn = Fn>(run: W, name: string, value: unknown, options: RequestOptions<Parameters<W>[0]> = {}): Promise<R> {
  const code = context.getStore()
  const members = (): Fields => ({ ...offerOf(run, name, value, options), within: options.timeout === undefined ? undefined : seconds(options.timeout) })
  if (code?.run?.inWorkflow && !code.action) return asStep(runningWorkflow('request', 'make it inside act'), members(), options) as Promise<R>
  return asClient(members, options) as Promise<R>
}

function asStep(run: Run, m: Fields, { undo, declared }: RequestOptions): Promise<unknown> {
  const answer = run.link.request({ ...m, op: 'request', undo: undoOf(run, undo), declared: declaredOf(declared) }, run)
  return run.track(`its request "${m['name']}"`, answer.then(reply => {
    if (reply.error) throw errorOf(reply.error)
    return reply.guess ? placeholder(run, reply) : valueOf(reply)
  }))
}

async function asClient(members: () => Fields, { key, undo }: RequestOptions): Promise<unknown> {
  const code = context.getStore()
  if (code?.run && !code.action) throw misuse('bad_method', 'a request takes effect at once, even if this method fails or runs again: make it inside act, or in a workflow')
  if (undo) throw misuse('bad_method', 'only the request of a workflow takes an undo: inside an action, give the undo to that action')
  const m = { ...members(), reply: true, of: code?.run?.message.run, action: code?.try?.key }
  try {
    return await link().value(m)
  } catch (e) {
    if (e instanceof PawlError && e.code === 'parked' && key && code?.run?.inWorkflow) ofParkedRun.add(e)
    throw e
  }
}

/**
 * In a workflow: rejects all waiting and future requests with this name, which get `not_found`. Call it when the run stops handling them,
 * such as coupons after checkout. Otherwise their callers wait until the run ends.
 *
 * It lasts across tail calls, until the run waits for that name again. Events from a plain `offer` are still buffered.
 */
export function refuseRequests(name: string): Promise<void> {
  const run = runningWorkflow('refuseRequests', 'throw a Failure')
  return run.track('refuseRequests', run.link.value({ op: 'refuse', name: text('the name of a request', name) }, run).then(() => {}))
}
