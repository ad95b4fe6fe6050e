// Requests to /v1, and answers that stay up to date.
import { signal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'

export const root = new URL('../v1/', import.meta.url).pathname

/** Is false while the last request of any poll has had no answer. */
export const online = signal(true)
/** The shards that the last answer of any poll has left out, such as "2, 3"; empty if none has. */
export const missingShards = signal('')
/** The answer of /v1/session; null if a login is needed, undefined before the first answer. */
export const session = signal(undefined)
/** The time of the last change that this page has made. No answer that it shows is older. */
export const acted = signal(0)
export const mayAct = () => session.value?.role === 'operator'
export const seesPayloads = () => session.value?.role !== 'monitor'

let skew = 0
/** Returns the time by the server's clock. */
export const now = () => Date.now() + skew

/** Parses JSON. A number that JavaScript would round stays as it is written. */
export function parse(text) {
  if (!JSON.rawJSON || !/[\d.]{16}/.test(text)) return JSON.parse(text)
  return JSON.parse(text, (_, value, { source }) =>
    typeof value === 'number' && source.length > 15 && String(value) !== source ? JSON.rawJSON(source) : value)
}

/** Sends a request with a JSON body, or a text as it is. It throws for a status of 400 or more. */
export async function request(method, path, { body, text = JSON.stringify(body), headers, signal } = {}) {
  if (/\/(\.|%2e){1,2}(\/|\?|$)/i.test(path)) {
    throw Object.assign(new Error('A browser cannot send the name "." or "..". Use the command line.'), { status: 400 })
  }
  if (method !== 'GET') headers = { 'Pawl-Via': 'console', 'Pawl-Partial': 'true', ...headers } // a bulk command does not wait for a shard that is away
  const response = await fetch(root + path, { method, body: text, headers, signal, cache: 'no-store', redirect: 'manual' })
  if (response.type === 'opaqueredirect' || (response.status === 401 && response.headers.get('Content-Type') !== 'application/problem+json')) {
    throw Object.assign(new Error('Your login at the application has ended. Reload the page.'), { status: 401 })
  }
  const answer = { status: response.status, headers: response.headers, text: await response.text() }
  if (answer.text && response.headers.get('Content-Type')?.includes('json')) answer.value = parse(answer.text)
  const apart = Date.parse(response.headers.get('Date')) - Date.now()
  skew = Math.abs(apart) > 3000 ? apart : 0
  if (response.status === 401) session.value = null
  if (method !== 'GET' && !body?.dry_run) acted.value = Date.now()
  if (response.status < 400) return answer
  throw Object.assign(new Error(answer.value?.detail || answer.text || response.statusText), answer)
}

// At most three polls are open at a time: a browser has six connections to a host for all its tabs.
let free = 3
const waiting = []
async function inTurn(work) {
  if (free-- <= 0) await new Promise(turn => waiting.push(turn))
  try {
    return await work()
  } finally {
    free++
    waiting.shift()?.()
  }
}

/** Returns the Cache-Control by which the server shares an answer among its viewers. */
function acceptedAge(every, stale) {
  const sinceAct = Math.floor((Date.now() - acted.peek()) / 1000)
  const age = Math.min(Math.floor(every), sinceAct)
  return `max-age=${age}, max-stale=${Math.min(stale, sinceAct - age)}`
}

const unanswered = new Set()
function noteAnswered(ask, answered) {
  if (answered) unanswered.delete(ask)
  else unanswered.add(ask)
  online.value = unanswered.size === 0
}

const gaps = new Map()
function noteGaps(ask, shards) {
  if (shards) gaps.set(ask, shards.split(', '))
  else gaps.delete(ask)
  missingShards.value = [...new Set([...gaps.values()].flat())].sort((a, b) => a - b).join(', ')
}

function poll(path, every, stale, show) {
  const end = new AbortController()
  let timer, etag
  async function ask() {
    if (document.hidden) return document.addEventListener('visibilitychange', ask, { once: true, signal: end.signal })
    const began = Date.now()
    let pause = 1500
    try {
      const headers = { 'Cache-Control': acceptedAge(every, stale), 'Pawl-Partial': 'true', ...(etag && { 'If-None-Match': etag }) }
      const signal = AbortSignal.any([end.signal, AbortSignal.timeout(20000)])
      const answer = await inTurn(() => request('GET', path, { headers, signal }))
      etag = answer.headers.get('ETag')
      noteGaps(ask, answer.headers.get('Pawl-Missing-Shards'))
      noteAnswered(ask, true)
      show(answer.status === 304 ? {} : { value: answer.value, error: null })
      pause = Math.max(every * 1000, Math.min(4 * (Date.now() - began), (stale + 5) * 1000))
    } catch (error) {
      if (end.signal.aborted) return
      etag = null
      const answered = error.status <= 500
      noteAnswered(ask, answered)
      if (answered) show({ value: undefined, error })
    }
    if (!end.signal.aborted) timer = setTimeout(ask, pause)
  }
  ask()
  return () => {
    end.abort()
    clearTimeout(timer)
    noteAnswered(ask, true)
    noteGaps(ask, null)
  }
}

/**
 * Returns [value, error] of a path, and asks again every so many seconds while the page is visible.
 * An expensive answer may be `stale` seconds older. With `keep`, the value of the former path stays
 * until the new one has arrived. Without a path nothing is asked.
 */
export function useLive(path, { every = 3, stale = 15, keep } = {}) {
  const [state, set] = useState({})
  useEffect(() => {
    if (path) return poll(path, every, stale, news => set(old => ({ ...old, ...news, path })))
    set({})
  }, [path, acted.value])
  return keep || state.path === path ? [state.value, state.error] : []
}
