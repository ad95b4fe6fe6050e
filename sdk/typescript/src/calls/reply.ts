// Offers that get a reply.

import { context } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { seconds, type Duration, type Fn } from '../wire/messages.js'
import { offerOf, type OfferOptions } from './many.js'
import { link } from './process.js'

/** The options of `request`. */
export interface RequestOptions<I = unknown> extends Omit<OfferOptions<I>, 'unlessEnded'> {
  /** Ends the wait with the error `outcome_unknown`. The request stays open. */
  timeout?: Duration
}

/**
 * Makes an offer to the run of a workflow, and returns the run's `reply`: `await request(checkout.ref(id), 'coupon', code, { key })`.
 *
 * A request with a known key gets the first reply to that key, for 7 days. It throws `not_found` if the run has ended without
 * receiving the request, `no_reply` if the run has received it and ended, and `parked` while the run waits for an operator.
 * A method makes a request inside `act`, with the key of the action.
 */
export async function request<R = unknown, W extends Fn = Fn>(run: W, name: string, value: unknown, options: RequestOptions<Parameters<W>[0]> = {}): Promise<R> {
  const code = context.getStore()
  if (code?.run && !code.action) throw misuse('bad_method', 'a request counts at once, whatever becomes of the method: make it inside act')
  const within = options.timeout === undefined ? undefined : seconds(options.timeout)
  const m = { ...offerOf(run, name, value, options), reply: true, within }
  link().need('replies')
  return (await link().value(m)) as R
}
