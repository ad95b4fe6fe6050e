import { context, hooked, maybeRunning } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { at } from '../running/place.js'
import type { Fields, Message, Target } from '../wire/messages.js'
import { link } from './process.js'

/** The ops that an action may use. The engine refuses those that change something. */
const reads = ['select', 'count', 'read_log', 'status', 'operate']

/** Returns the form of a request inside an action, or undefined elsewhere. */
function asRead(m: Fields): Fields | undefined {
  const action = context.getStore()?.action
  return action ? { ...m, op: 'read', inner: m['op'], action } : undefined
}

/** Makes a call, which is nested in the running method if there is one. */
export function call(m: Fields & Target): Promise<unknown> {
  const run = maybeRunning('a call', true)
  const read = asRead(m)
  const result = hooked('call', m.to, m.method, () => (run?.link ?? link()).value(read ?? m, run)) as Promise<unknown>
  return run && !read ? run.track(`its call of ${m.to[0]}.${m.method}`, result) : result
}

/** The names, for messages, of the ops that a rollback does not undo. */
const sendings: Record<string, string> = { start: 'a start', offer: 'an event', publish: 'an event', request: 'a request', answer: 'an answer', stop: 'a cancellation' }

/** Returns the error for a request inside one of Pawl's own transactions, which always write. Pawl sees no others. */
function refusalInTransaction(op: string): Error | undefined {
  const { try: own, originTry = own } = context.getStore() ?? {}
  if (!sendings[op] || !originTry?.inTransaction) return undefined
  return misuse('bad_method', `${sendings[op]}${at(new Error())} is inside a transaction, and a rollback would not undo it: send it after the commit, or through the outbox`)
}

/** Makes a request, from a method or from outside. `see` gets the whole answer. */
export function request<T>(m: Fields, convert = (value: unknown): T | Promise<T> => value as T, see?: (answer: Message) => void): Promise<T> {
  const what = String(m['op'])
  const run = maybeRunning(what, reads.includes(what))
  const refusal = refusalInTransaction(what)
  if (refusal) return Promise.reject(refusal)
  const read = asRead(m)
  const result = (run?.link ?? link()).value(read ?? m, run, see).then(convert)
  return run && !read ? run.track(what, result) : result
}
