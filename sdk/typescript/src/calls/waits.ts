// The waits of a workflow: for a time, for an answer, and for all or the first of several.

import { maybeRunning, runningWorkflow } from '../running/context.js'
import { parsedOnce } from '../running/parsing.js'
import { placeholder } from '../running/placeholder.js'
import type { Run } from '../running/run.js'
import { present, received } from '../values/data.js'
import { validatorOf, type Schema } from '../values/shape.js'
import * as stored from '../values/storedtexts.js'
import { errorOf, PawlError } from '../wire/errors.js'
import { restored } from '../wire/marks.js'
import { moment, text, type Duration, type Fields, type Message, type Time } from '../wire/messages.js'
import { parts, questionOf, type Answer, type AskOptions, type Part, type Question, type Result } from './question.js'
import { derivedFrom } from './races.js'
import { Receiving } from './receiving.js'

/**
 * The promise that `sleep` and `receive` return. Await it, or pass it to `all` or `any`. If you do neither, Pawl parks the run.
 *
 * Its time counts from the call, but a `receive` consumes an event only while you wait for it. So a `receive` that lost an `any` or a
 * `Promise.race` leaves its event to the next `receive` with that name.
 */
export class Wait<T> implements Promise<T> {
  readonly [Symbol.toStringTag] = 'Wait'
  #value?: Promise<T>

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  then<A = T, B = never>(ok?: ((value: T) => A | PromiseLike<A>) | null, failed?: ((e: any) => B | PromiseLike<B>) | null): Promise<A | B> {
    const { receiving } = parts.get(this)!
    if (this.#value) receiving?.listen()
    const next = (this.#value ??= awaitOne<T>(this)).then(ok, failed)
    return receiving ? derivedFrom(receiving, next, [ok, failed]) : next
  }

  catch<B = never>(failed?: ((e: any) => B | PromiseLike<B>) | null): Promise<T | B> {
    return this.then(undefined, failed)
  }

  finally(end?: (() => void) | null): Promise<T> {
    return this.then().finally(end)
  }

  /** Ends a `receive` that lost an `any`, so that it accepts no further `answer`. See `Question.close`. For a `sleep` it does nothing. */
  close(): Promise<void> {
    return closeOne(this)
  }

  /**
   * Sends a reply to the event that your code received here, or to each event of a batch. The caller of `request` gets the value. You can
   * reply only once.
   */
  reply(value: unknown): Promise<void> {
    return replyTo(this, value)
  }
}

/** @internal Sends the request that begins a sleep or a receive. */
export function begin<T>(run: Run, what: string, m: Fields & { name: string }, validator?: Schema): Wait<T> {
  const [wait, begun] = [new Wait<T>(), run.places.note()]
  const receiving = m['op'] === 'ask' ? new Receiving(run, m) : undefined
  const sleeping = receiving ? undefined : (run.link.value(m, run) as Promise<string>)
  sleeping?.catch(() => {}) // the wait throws the error
  const complaint = () => stored.unawaitedWait(run.name, what, run.places.at(begun))
  run.unawaited.add(complaint)
  parts.set(wait, {
    run,
    name: m.name,
    get id() {
      return sleeping ?? receiving!.id
    },
    validator,
    isSleep: !receiving,
    receiving,
    awaited: () => run.unawaited.delete(complaint),
  })
  return wait
}

/**
 * In a workflow: waits for a duration or until a time: `await sleep('trial', '14d')`. Use it instead of `setTimeout`, because it survives
 * restarts, and a long sleep frees the run's memory.
 *
 * The duration counts from when the run first reached this call. Operators see the name, so let it say why the run sleeps. If the run is
 * canceled, `sleep` throws a `PawlError` with the code `canceled`.
 */
export function sleep(name: string, until: Duration | Time): Wait<void> {
  const run = runningWorkflow('sleep', "continue with later('15m', this.method)")
  if (until === undefined) throw new TypeError("sleep needs a name, and then a duration or a Date: write sleep('trial', '3d')")
  return begin(run, 'sleep', { op: 'sleep', name: text('the name of a sleep', name), ...moment(until) })
}

/**
 * In a workflow: waits for the event (signal) with this name, and returns its value. Send the event with `offer` or `answer`.
 *
 * ```ts
 * const payment = await receive('paid', { within: '7d', schema: Payment })
 * ```
 *
 * It throws `Expired` if no event arrives within `within`. To wait for the first of several things, use `any`.
 */
export function receive<T = unknown>(name: string, options: AskOptions<T> = {}): Wait<T> {
  const run = runningWorkflow('receive', 'use the wait() of ask if the event comes within seconds')
  if (typeof options !== 'object' || !options || '~standard' in options) throw new TypeError(`receive takes a name and options: write receive(name, { within: '7d', schema })`)
  for (const other in options) if (!['within', 'schema', 'example'].includes(other)) throw new TypeError(`receive has no option ${other}: use within, schema and example`)
  // The wait for the event then shares one record with its request. Beside open work, the run might go to disk before that wait, and lose the time limit.
  const waits = run.hasOpenWork() ? undefined : true
  return begin(run, 'receive', { ...questionOf(run, name, undefined, options), waits }, validatorOf(options.schema))
}

/** Anything that `all` and `any` accept: the result of `sleep`, `receive`, `delegate` or `await ask`. For actions and calls, use `Promise.all`. */
export type Awaitable<T = unknown> = Wait<T> | Question<T>

type ValueOf<W> = W extends Wait<infer T> ? T : W extends Question<infer T> ? T : never

/**
 * In a workflow: waits for all of these sleeps, events and children, and returns their outcomes in the same order. Each outcome has a
 * `value` or an `error`; check for errors, because they are not thrown. For actions and calls, use `Promise.all`.
 *
 * If the run is canceled, `all` waits until the children have ended, and then throws.
 */
export function all<const W extends readonly Awaitable[]>(waits: W): Promise<{ -readonly [K in keyof W]: Result<ValueOf<W[K]>> }>
/**
 * In a workflow: waits for all of these sleeps, events and children. Each outcome has a `value` or an `error`; check for errors, because
 * they are not thrown.
 */
export function all<W extends Awaitable>(waits: Iterable<W>): Promise<Result<ValueOf<W>>[]>
export function all(waits: Iterable<Awaitable>): Promise<unknown> {
  const run = runningWorkflow('all', 'use the wait() of each question')
  if (!isIterable(waits)) throw new TypeError('all needs an array: write all([first, second])')
  const listed = listenTo(run, 'all', [...waits])
  return wait(run, 'all', listed, ({ answers = [] }, ids) => Promise.all(listed.map((part, i) => resultOf(part, ids[i]!, answers[i]!))))
}

/**
 * In a workflow: waits for the first of several sleeps, events and children. The outcome has the winner's key as `name`, and a `value` or
 * an `error`.
 *
 * ```ts
 * const first = await any({ paid: receive<Payment>('paid'), late: sleep('grace', '7d') })
 * if (first.name === 'late') await actOn('remind', remind, id)
 * ```
 *
 * Prefer it to `Promise.race`, whose losers keep running. With `any`:
 *
 * - Losing children are canceled. `any` returns only after they have ended. If such a child succeeds anyway, Pawl runs its undo, or lists it
 *   in `pawl problems` if it has none.
 * - Losing sleeps and receives stay open, and consume no event. You can wait for them again, or call `receive` again with the same name. A
 *   new `sleep` with the same name starts its time again.
 */
export function any<W extends Record<string, Awaitable>>(waits: W): Promise<{ [K in keyof W]-?: Answer<ValueOf<W[K]>> & { name: K } }[keyof W]>
/**
 * In a workflow: waits for the first in a list of sleeps, events and children. The outcome's `name` is the name that you gave to `sleep`,
 * `receive`, `ask` or `delegate`.
 */
export function any<W extends Awaitable>(waits: Iterable<W>): Promise<Result<ValueOf<W>>>
export function any(waits: Iterable<Awaitable> | Record<string, Awaitable>): Promise<unknown> {
  const run = runningWorkflow('any', 'use the wait() of one question, with a timeout')
  if (typeof waits !== 'object' || !waits || parts.has(waits)) throw new TypeError('any needs an object or an array: write any({ paid, late })')
  const keys = isIterable(waits) ? undefined : Object.keys(waits)
  const listed = listenTo(run, 'any', isIterable(waits) ? [...waits] : Object.values(waits))
  return wait(run, 'any', listed, ({ answers, first = 0 }, ids) => resultOf(listed[first]!, ids[first]!, answers![0]!, keys?.[first]))
}

const isIterable = (value: unknown): value is Iterable<unknown> => Symbol.iterator in Object(value)

/** @internal Waits for one sleep, question or delegate of a workflow, and returns its value. */
export function awaitOne<T>(awaitable: object): Promise<T> {
  const run = maybeRunning('a wait') ?? parts.get(awaitable)!.run
  const part = listenTo(run, 'a wait', [awaitable])[0]!
  const read = async (reply: Message): Promise<T> => valueOf(part, await part.id, reply.answers![0]!) as Promise<T>
  if (!part.receiving) return wait(run, 'all', [part], read)
  return run.track('await', part.receiving.reply(run.link.where?.()).then(reply => (reply.error ? Promise.reject(errorOf(reply.error)) : read(reply))))
}

/** @internal Closes a `Question` of a workflow. */
export function closeOne(question: object): Promise<void> {
  const run = runningWorkflow('close', 'let the end of the method close the wait')
  const { id, name, receiving } = partsOf(run, 'close', [question])[0]!
  if (receiving?.hasYielded) return Promise.resolve() // its question belongs to another receive
  if (typeof id === 'number') throw new PawlError('bad_method', `"${name}" is a child, and only a wait for an event can be closed: to stop the child, use cancelRun or cancel`)
  return run.track('close', (async () => void (await run.link.value({ op: 'close', inv: await id }, run)))())
}

/** @internal Replies to the event of a `Question`. */
export function replyTo(question: object, value: unknown): Promise<void> {
  const run = runningWorkflow('reply', 'return the result of a call')
  const { id, name } = listenTo(run, 'reply', [question])[0]!
  if (typeof id === 'number') throw new PawlError('bad_method', `"${name}" is a child, and only an event can get a reply`)
  const reply = present('the reply', value)
  return run.track('reply', (async () => void (await run.link.value({ op: 'reply', inv: await id, value: reply }, run)))())
}

function partsOf(run: Run, what: string, waits: object[]): Part[] {
  return waits.map(one => {
    const part = parts.get(one)
    if (!part) throw new TypeError(`${what} needs the results of sleep(...), receive(...), delegate(...) and await ask(...). For actions and calls, use Promise.all`)
    if (part.run !== run) throw new PawlError('bad_method', `${what} has "${part.name}", which belongs to another run or attempt: keep it in a local variable of the workflow`)
    part.awaited?.()
    return part
  })
}

function listenTo(run: Run, what: string, waits: object[]): Part[] {
  const listed = partsOf(run, what, waits)
  for (const part of listed) part.receiving?.listen()
  return listed
}

function wait<T>(run: Run, member: 'all' | 'any', listed: Part[], read: (reply: Message, ids: (string | number)[]) => Promise<T>): Promise<T> {
  const where = run.link.where?.()
  return run.track('await', (async () => {
    const ids = await Promise.all(listed.map(part => part.id))
    const reply = await run.link.request({ op: 'wait', [member]: ids, where }, run)
    listed.forEach((part, i) => part.receiving?.endJoin(!reply.error && (member === 'all' || i === (reply.first ?? 0))))
    if (reply.error) throw errorOf(reply.error)
    return read(reply, ids)
  })())
}

async function valueOf(part: Part, id: string | number, answer: Message): Promise<unknown> {
  if (answer.error) throw errorOf(answer.error)
  if (answer.guess) return placeholder(part.run, answer)
  const eventOf = (one: Message): unknown => received('the answer', restored(one).value)
  const parsing = parsedOnce(part.run, part.validator, answer.answers?.map(eventOf) ?? eventOf(answer), { name: part.name, id: String(id) })
  if (part.validator) parsing.catch((e: unknown) => reportRejection(part.run, String(id), e))
  const losers = part.run.replay?.losers
  if (losers && !part.isSleep && typeof id === 'string') parsing.then(() => losers.receive(id), () => {})
  return parsing
}

/** Lets the sender of a request learn why the schema has rejected its event. */
function reportRejection(run: Run, question: string, e: unknown): void {
  if (e instanceof PawlError && e.code === 'bad_payload' && !run.over) run.effect({ op: 'reject', inv: question, text: e.message })
}

/** An answer that does not fit its schema must not hide the others. */
async function resultOf(part: Part, id: string | number, answer: Message, name = part.name): Promise<Result<unknown>> {
  if (answer.error) return { name, error: errorOf(answer.error) }
  try {
    return { name, value: await valueOf(part, id, answer) }
  } catch (e) {
    if (e instanceof PawlError && e.code === 'bad_payload') return { name, error: e }
    throw e
  }
}
