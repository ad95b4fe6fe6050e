// Recognizes the errors of requests that have had no answer.

import { hasFailureForm } from '../wire/errors.js'
import type { Fields } from '../wire/messages.js'
import { classOf } from './sqlstate.js'

const codes = /^(ECONN|ETIMEDOUT|EPIPE|ENOTFOUND|EAI_AGAIN|E(HOST|NET)(UNREACH|DOWN|RESET)|ERR_STREAM_PREMATURE_CLOSE|ERR_HTTP2_STREAM_(CANCEL|ERROR)|UND_ERR_(SOCKET|RES_CONTENT_LENGTH_MISMATCH|.*TIMEOUT))/

/** Of the platform, and of the clients of OpenAI, Anthropic and Stripe. Stripe has the name in `type`, which survives a minifier. */
const classes = /^(TimeoutError|APIConnectionTimeoutError|StripeConnectionError)$/

/** Of axios, node-postgres and the parser of fetch, whose errors have no code of their own for it. */
const messages = /^(stream has been aborted|Connection terminated unexpectedly)$|Invalid EOF state/

/** Returns the error of the network among an error and its causes, if there is one. */
export function ofNetwork(e: unknown, depth = 0): object | undefined {
  if (typeof e !== 'object' || !e || hasFailureForm(e) || depth > 8) return undefined
  const { name, type, code, message, cause } = e as Fields
  if (codes.test(String(code)) || [name, type, e.constructor?.name].some(text => typeof text === 'string' && classes.test(text)) || messages.test(String(message))) return e
  if (['conflict', 'outage'].includes(classOf(e))) return e
  if (e instanceof AggregateError && e.errors?.length > 0 && e.errors.every(member => ofNetwork(member, depth + 1))) return ofNetwork(e.errors[0], depth + 1)
  return ofNetwork(cause, depth + 1)
}

/** Of the platform, and of axios, got, undici, OpenAI and Anthropic. */
const aborts = /^(AbortError|APIUserAbortError|ABORT_ERR|ERR_CANCELED|ERR_ABORTED|UND_ERR_ABORTED)$/

/** Reports whether a client has given its request up, or could not read the answer. The errors of axios and got have their request. */
export function isAborted(e: unknown, depth = 0): boolean {
  if (typeof e !== 'object' || !e || hasFailureForm(e) || depth > 8) return false
  const { name, code, isAxiosError, timings, request, response, cause } = e as Fields
  const { status, statusCode = status } = Object(response)
  const isUnread = request && (isAxiosError || timings) && !(statusCode >= 300)
  return !!isUnread || [name, code, e.constructor?.name].some(text => typeof text === 'string' && aborts.test(text)) || isAborted(cause, depth + 1)
}
