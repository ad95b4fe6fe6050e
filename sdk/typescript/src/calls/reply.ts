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
  /** Ends the wait with the error `outcome_unknown`, and the request stays open. A workflow withdraws the request instead, and gets `Expired`. */
  timeout?: Duration
  /** In a workflow: takes back the effect of the request, as for an action. */
  undo?: Undo
}

/**
 * Makes an offer to the run of a workflow, and returns the run's `reply`: `await request(checkout.ref(id), 'coupon', code, { key })`.
 *
 * A request with a known key gets the first reply to that key. It throws `not_found` if the run has ended without receiving the request,
 * `bad_payload` if the value does not fit, `no_reply` if the run has received it and ended or made a tail call, and `parked` while the run
 * waits for an operator.
 *
 * In a workflow a request is a step, which takes no key. The run waits on disk, also while the other run is parked. A cancel withdraws the
 * request, or waits for its end if the other run has received it. A method makes a request inside `act`, with the key of the action.
 */
export function request<R = unknown, W extends Fn = Fn>(run: W, name: string, value: unknown, options: RequestOptions<Parameters<W>[0]> = {}): Promise<R> {
  const code = context.getStore()
  const members = (): Fields => ({ ...offerOf(run, name, value, options), within: options.timeout === undefined ? undefined : seconds(options.timeout) })
  if (code?.run?.inWorkflow && !code.action) return asStep(runningWorkflow('request', 'make it inside act'), members(), options) as Promise<R>
  return asClient(members, options) as Promise<R>
}

function asStep(run: Run, m: Fields, { undo, declared }: RequestOptions): Promise<unknown> {
  run.link.need('requests')
  const answer = run.link.request({ ...m, op: 'request', undo: undoOf(run, undo), declared: declaredOf(run, declared) }, run)
  return run.track(`its request "${m['name']}"`, answer.then(reply => {
    if (reply.error) throw errorOf(reply.error)
    return reply.guess ? placeholder(run, reply) : valueOf(reply)
  }))
}

async function asClient(members: () => Fields, { key, undo }: RequestOptions): Promise<unknown> {
  const code = context.getStore()
  if (code?.run && !code.action) throw misuse('bad_method', 'a request counts at once, whatever becomes of the method: make it inside act, or in a workflow')
  if (undo) throw misuse('bad_method', 'only the request of a workflow takes an undo: inside an action, give the undo to that action')
  const m = { ...members(), reply: true, of: code?.run?.message.run, action: code?.try?.key }
  link().need('replies')
  try {
    return await link().value(m)
  } catch (e) {
    if (e instanceof PawlError && e.code === 'parked' && key && code?.run?.inWorkflow) ofParkedRun.add(e)
    throw e
  }
}

/**
 * Lets a workflow refuse the requests with a name, which would otherwise wait for as long as the run is open. The requests that wait, and all
 * later ones, get `not_found`. That holds over tail calls, until the run asks for the name again. A plain `offer` still waits.
 */
export function refuseRequests(name: string): Promise<void> {
  const run = runningWorkflow('refuseRequests', 'throw a Failure')
  run.link.need('requests')
  return run.track('refuseRequests', run.link.value({ op: 'refuse', name: text('the name of a request', name) }, run).then(() => {}))
}
