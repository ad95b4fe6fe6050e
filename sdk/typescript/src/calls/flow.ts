// Flows from top to bottom: actions and questions.

import { actorOf, targetOf } from './actor.js'
import { link } from './process.js'
import { undoOf, type Undo } from './calls.js'
import { request } from './request.js'
import { problemOf } from '../values/problem.js'
import { context, hooked, running } from '../running/context.js'
import { data, present } from '../values/data.js'
import { Failure, PawlError, inDoubt, Retry } from '../wire/errors.js'
import { Backoff } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import { valueOf } from './link.js'
import { ofNetwork } from '../values/network.js'
import type { Run } from '../running/run.js'
import { parsed, shapeOf, type AnswerSchema } from '../values/shape.js'
import { seconds, text, type Duration, type Fields, type Fn } from '../wire/messages.js'

/** In a method that runs as an undo: returns the key of the action that it takes back. Otherwise ''. */
export const undoneId = (): string => context.getStore()?.run?.message.key ?? ''

/**
 * Does something outside of Pawl, and records the result: a later attempt of the method gets that
 * result instead. If the process dies in between, the code runs again with the same key.
 *
 * A Failure is a result too. After an error of the network or `retry`, the code runs again. Any
 * other exception is passed on and not recorded, and the undo stays. The options are an undo, a `backoff`, and up to four
 * limits, for which each try waits.
 *
 * After a try that may have happened, a Failure keeps the undo and the key: see `outcomeUnknown`. A result that
 * is not data parks the invocation.
 *
 * A cancel aborts the `signal()` of the code. A value that the code still returns is recorded. Otherwise act throws
 * a PawlError with the code `canceled`, as all later actions do.
 */
export function act<T>(name: string, code: (key: string) => T, ...options: (Undo | Limit | Backoff | undefined)[]): Promise<Awaited<T>> {
  const run = running('act')
  if (typeof code !== 'function') throw new TypeError(`the action "${name}" needs a function: write act(name, key => ...)`)
  const [limits, policies] = [options.filter(o => o instanceof Limit).map(l => l.members), options.filter(o => o instanceof Backoff)]
  const undos = options.filter(o => o && !(o instanceof Limit || o instanceof Backoff)) as Undo[]
  if (undos.length > 1 || policies.length > 1) throw new TypeError(`the action "${name}" can have one undo(...), one backoff(...), and limits`)
  if (policies[0] || limits.length > 1 || limits.some(l => l['cost'] || l['rate_each'])) run.link.need('retries')
  const also = limits.length > 1 ? limits.slice(1) : undefined
  const members = { undo: undoOf(undos[0]), under: limits[0], also, backoff: policies[0]?.members, stay: hasTimer(run) || undefined }
  return run.track(`the action "${name}"`, perform(run, text('the name of an action', name), code, members, policies[0])) as Promise<Awaited<T>>
}

const racing = new WeakMap<Fn, boolean>()

/** Reports whether the running method races promises, as for a time-out. Such a time would begin again after a rest. */
function hasTimer(run: Run): boolean {
  const method = run.type.methods.get(run.message.method)
  if (method && !racing.has(method)) racing.set(method, /\bPromise\.(race|any)\b/.test(String(method)))
  return !!method && racing.get(method)!
}

async function perform(run: Run, name: string, code: (key: string) => unknown, options: Fields, policy?: Backoff): Promise<unknown> {
  const where = run.link.where?.()
  let reply = await run.link.request({ op: 'act', name, ...options, where }, run)
  while (reply.key) {
    const { key, turn } = reply
    let end: Fields
    let thrown: [unknown] | undefined
    let happened: true | undefined
    try {
      const once = (signal?: AbortSignal) => context.run({ ...context.getStore(), action: name, turn, signal }, () => hooked('action', run.message.to, name, () => code(key)))
      const inside = () => (policy ? policy.timed(run.signal(true), once) : once())
      const value = await (run.guard?.watch(run, name, inside) ?? inside())
      happened = true
      end = { value: data(`the result of the action "${name}"`, value) }
    } catch (e) {
      end = { error: problemOf(inDoubt(e, false)), happened }
      const cause = ofNetwork(e)
      if (e instanceof Retry) end = { ...end, retry: true, after: e.after }
      else if (cause) end = { error: { message: cause === e ? String(e) : `${e}: ${cause}` }, retry: true }
      else if (!happened && policy?.selects(e)) end = { ...end, retry: true }
      else thrown = [e]
    }
    reply = await run.link.request({ op: 'acted', name, where, ...end }, run)
    if (thrown && !reply.error) throw inDoubt(thrown[0], reply.unknown)
  }
  return valueOf(reply)
}

/** An open question, whose answer is a T. */
export interface Question<T> {
  /** Identifies the question for `answer`, in a link or for a webhook. */
  readonly id: string
  /** Waits, and holds the actor meanwhile: for answers within seconds. Otherwise use `onAnswer`. */
  wait(): Promise<T>
}

/** @internal The question that a delegate answers. The end of its run names it by its number. */
export class Delegated implements Question<never> {
  constructor(readonly run: Run, readonly number: number) {}

  get id(): never {
    throw new PawlError('bad_method', 'a delegate leaves when the method ends: wait for it with onAll, onAny or onAnswer')
  }

  wait(): never {
    return this.id
  }
}

/** @internal Ends the method with a wait for all or any of some questions and delegates. */
export function waitFor(what: string, member: 'all' | 'any', questions: Iterable<Question<unknown>>, method: Fn): unknown {
  const run = running(what)
  run.link.need('offers')
  const parts = Array.from(questions, q => {
    if (q instanceof Delegated && q.run !== run) throw new PawlError('tail_misuse', `${what} has a delegate of another attempt`)
    if (q instanceof Delegated) return q.number
    if (!q?.id) throw new TypeError(`${what} needs the results of delegate(...) and of await ask(...)`)
    return q.id
  })
  return run.tail({ tail: targetOf(method), [member]: parts })
}

/** The input of the method that `onAnswer` names. Without an answer in time, the error has the code `expired`. */
export type Answer<T> = { value: T; error?: undefined } | { value?: undefined; error: Failure }

/** Asks a person or another system. The subject is shown with the question. The engine refuses answers that do not fit the schema, or else the example. */
export function ask<T>(name: string, subject?: unknown, options: { within?: Duration; example?: T; schema?: AnswerSchema<T> } = {}): Promise<Question<T>> {
  running('ask')
  const within = options.within === undefined ? undefined : seconds(options.within)
  const m = { op: 'ask', name: text('the name of a question', name), input: data('the subject', subject), value: data('the example', options.example), shape: shapeOf(options.schema), within }
  return request(m, id => ({ id: id as string, wait: () => (running('wait'), request({ op: 'await', inv: id }, value => parsed(options.schema, value)) as Promise<T>) }))
}

/** Ends this method, and begins another with the answer. The actor is free meanwhile: `return onAnswer(question, this.decided)`. */
export function onAnswer<T, O>(question: Question<T>, method: (answer: Answer<T>) => O): Awaited<O> {
  if (question instanceof Delegated) return waitFor('onAnswer', 'any', [question], method) as Awaited<O>
  if (!question?.id) throw new TypeError('onAnswer needs a question: write onAnswer(await ask(...), this.method)')
  return running('onAnswer').tail({ tail: targetOf(method), inv: question.id }) as Awaited<O>
}

/** Answers a question: by its id, or by its actor and name. The first answer counts. */
export function answer(id: string, value: unknown): Promise<void>
export function answer(actor: object, name: string, value: unknown): Promise<void>
export async function answer(of: string | object, ...rest: unknown[]): Promise<void> {
  const { run, action } = context.getStore() ?? {}
  if (run && !action) throw new PawlError('bad_method', 'an answer counts at once, whatever becomes of the method: give it inside act')
  const inv = typeof of === 'string' ? text('an id', of) : await link().value({ op: 'find', to: actorOf(of), name: text('the name of a question', rest.shift() as string) }, run)
  await link().value({ op: 'answer', inv, value: present('the answer', rest[0]) }, run)
}
