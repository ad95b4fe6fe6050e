// The answers of HTTP servers in the errors of clients such as axios, got, ky and undici, and those of OpenAI, Stripe and AWS.

import { Failure, inherits } from '../wire/errors.js'

const longestWait = 86_400 // seconds

interface HttpAnswer {
  status: number
  headers: any // a Headers, or an object with names in lower case
}

function answerIn(e: any, depth = 0): HttpAnswer | undefined {
  if (typeof e !== 'object' || !e || inherits(e, Failure) || depth > 8) return undefined
  const response = Object(e.response ?? e.$response)
  const status = [response.status, response.statusCode, e.status, e.statusCode].find(Number.isInteger)
  return status ? { status, headers: response.headers ?? e.headers ?? e.responseHeaders } : answerIn(e.cause, depth + 1)
}

export function statusOf(e: unknown): number | undefined {
  const status = answerIn(e)?.status
  return status && status >= 100 && status < 1000 ? status : undefined
}

/** Returns the seconds of the Retry-After of an error with the status 429 or 503, if it has a valid one. */
export function retryAfterOf(e: unknown): number | undefined {
  const answer = answerIn(e)
  if (answer?.status !== 429 && answer?.status !== 503) return undefined
  const text = String(answer.headers?.get?.('retry-after') ?? answer.headers?.['retry-after']).trim()
  const wait = /^\d+(\.\d+)?$/.test(text) ? Number(text) : text.endsWith('GMT') ? (Date.parse(text) - Date.now()) / 1000 : NaN
  return Number.isNaN(wait) ? undefined : Math.min(Math.max(wait, 0), longestWait)
}
