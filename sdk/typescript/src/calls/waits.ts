// The waits of a workflow: for a time, for an answer, and for all or the first of several.

import { maybeRunning, runningWorkflow } from '../running/context.js'
import { parsedOnce } from '../running/parsing.js'
import { placeholder } from '../running/placeholder.js'
import type { Run } from '../running/run.js'
import { present, received } from '../values/data.js'
import { validatorOf, type Schema } from '../values/shape.js'
import { errorOf, PawlError } from '../wire/errors.js'
import { restored } from '../wire/marks.js'
import { moment, text, type Duration, type Fields, type Message } from '../wire/messages.js'
import { parts, questionOf, type Answer, type AskOptions, type Part, type Question, type Result } from './question.js'
import { countListeners, derivedFrom, noteListener, noteValue } from './races.js'

/**
 * The result of `sleep` and `receive`. It has begun already. Await it, or pass it to `all` or `any`. The engine hears of the wait
 * only then, so a `receive` that has lost an `any` takes no offer meanwhile.
 */
export class Wait<T> implements Promise<T> {
  readonly [Symbol.toStringTag] = 'Wait'
  #value?: Promise<T>

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  then<A = T, B = never>(ok?: ((value: T) => A | PromiseLike<A>) | null, failed?: ((e: any) => B | PromiseLike<B>) | null): Promise<A | B> {
    if (this.#value) noteListener(this)
    return derivedFrom(this, (this.#value ??= awaitOne<T>(this)).then(ok, failed))
  }

  catch<B = never>(failed?: ((e: any) => B | PromiseLike<B>) | null): Promise<T | B> {
    return this.then(undefined, failed)
  }

  finally(end?: (() => void) | null): Promise<T> {
    return this.then().finally(end)
  }

  /** Ends a `receive` that has lost an `any`, as `Question.close` does. It does nothing for a sleep. */
  close(): Promise<void> {
    return closeOne(this)
  }

  /** Replies, once, to the event that the code has received, or to each event of the batch. The sender of a `request` gets the value. */
  reply(value: unknown): Promise<void> {
    return replyTo(this, value)
  }
}

/** @internal Sends the request that begins a sleep or a question. */
export function begin<T>(run: Run, what: string, m: Fields & { name: string }, validator?: Schema): Wait<T> {
  const [wait, begun] = [new Wait<T>(), run.places.note()]
  const id = run.link.value(m, run) as Promise<string>
  id.catch(() => {}) // the wait throws the error
  const complaint = () => `${run.name} does not await ${what}${run.places.at(begun)}: add await, or pass it to all or any`
  run.unawaited.add(complaint)
  parts.set(wait, { run, name: m.name, id, validator, isSleep: m['op'] === 'sleep', awaited: () => run.unawaited.delete(complaint) })
  return wait
}

/**
 * Lets a workflow wait for a duration, counted from the first time that the run came here, or until a `Date`. The name
 * says why it sleeps, and operators see it. After a cancel it throws a PawlError with the code `canceled`.
 */
export function sleep(name: string, until: Duration | Date): Wait<void> {
  const run = runningWorkflow('sleep', "continue with later('15m', this.method)")
  if (until === undefined) throw new TypeError("sleep needs a name, and then a duration or a Date: write sleep('trial', '3d')")
  return begin(run, 'sleep', { op: 'sleep', name: text('the name of a sleep', name), ...moment(until) })
}

/**
 * Lets a workflow wait for an `offer` or an `answer` with this name: `await receive('paid', { within: '7d', schema: Payment })`.
 * It throws `Expired` after `within`. The options are those of `ask`.
 */
export function receive<T = unknown>(name: string, options: AskOptions<T> = {}): Wait<T> {
  const run = runningWorkflow('receive', 'write return onAnswer(await ask(name), this.method)')
  if (typeof options !== 'object' || !options || '~standard' in options) throw new TypeError(`receive takes a name and options: write receive(name, { within: '7d', schema })`)
  for (const other in options) if (!['within', 'schema', 'example'].includes(other)) throw new TypeError(`receive has the option ${other}: use within, schema and example`)
  // The question then shares the record of its wait. Beside open work, the run might go to disk before that wait, and lose the time limit.
  const waits = run.hasOpenWork() ? undefined : true
  return countListeners(begin(run, 'receive', { ...questionOf(run, name, undefined, options), waits }, validatorOf(options.schema)))
}

/** Something for which `all` and `any` can wait: the result of `sleep`, `receive`, `delegate` or `await ask`. */
export type Awaitable<T = unknown> = Wait<T> | Question<T>

type ValueOf<W> = W extends Wait<infer T> ? T : W extends Question<infer T> ? T : never

/**
 * Lets a workflow wait until all have their answers, and returns them in that order, each with its value or its error.
 * After a cancel it throws, when the delegates have ended.
 */
export function all<const W extends readonly Awaitable[]>(waits: W): Promise<{ -readonly [K in keyof W]: Result<ValueOf<W[K]>> }>
export function all<W extends Awaitable>(waits: Iterable<W>): Promise<Result<ValueOf<W>>[]>
export function all(waits: Iterable<Awaitable>): Promise<unknown> {
  const run = runningWorkflow('all', 'write return onAll(questions, this.method)')
  if (!isIterable(waits)) throw new TypeError('all needs an array: write all([first, second])')
  const listed = partsOf(run, 'all', [...waits])
  return wait(run, 'all', listed, ({ answers = [] }, ids) => Promise.all(listed.map((part, i) => resultOf(part, ids[i]!, answers[i]!))))
}

/**
 * Lets a workflow wait for the first answer, which may be an error. Its `name` is its key in the object:
 *
 *     const first = await any({ paid: receive<Payment>('paid'), late: sleep('grace', '7d') })
 *     if (first.name === 'paid') ...
 *
 * A `receive` that loses takes no offer, whereas the loser of `Promise.race` still waits. The other delegates are cancelled as by `onAny`,
 * and in edition 3 the wait lasts until they have ended.
 * The other sleeps and questions stay open: wait for them again, or `receive` with the same name again. A `sleep` with the same name begins anew.
 */
export function any<W extends Record<string, Awaitable>>(waits: W): Promise<{ [K in keyof W]-?: Answer<ValueOf<W[K]>> & { name: K } }[keyof W]>
/** Waits for the first of a list. The `name` is the one given to `sleep`, `receive`, `ask` or `delegate`. */
export function any<W extends Awaitable>(waits: Iterable<W>): Promise<Result<ValueOf<W>>>
export function any(waits: Iterable<Awaitable> | Record<string, Awaitable>): Promise<unknown> {
  const run = runningWorkflow('any', 'write return onAny(questions, this.method)')
  if (typeof waits !== 'object' || !waits || parts.has(waits)) throw new TypeError('any needs an object or an array: write any({ paid, late })')
  const keys = isIterable(waits) ? undefined : Object.keys(waits)
  const listed = partsOf(run, 'any', isIterable(waits) ? [...waits] : Object.values(waits))
  return wait(run, 'any', listed, ({ answers, first = 0 }, ids) => resultOf(listed[first]!, ids[first]!, answers![0]!, keys?.[first]))
}

const isIterable = (value: unknown): value is Iterable<unknown> => Symbol.iterator in Object(value)

/** @internal Waits for one sleep, question or delegate of a workflow, and returns its value. */
export function awaitOne<T>(awaitable: object): Promise<T> {
  const run = maybeRunning('a wait') ?? parts.get(awaitable)!.run
  const listed = partsOf(run, 'a wait', [awaitable])
  return wait(run, 'all', listed, ({ answers }, ids) => {
    if (!answers![0]!.error) noteValue(awaitable)
    return valueOf(listed[0]!, ids[0]!, answers![0]!) as Promise<T>
  })
}

/** @internal Closes a question of a workflow. */
export function closeOne(question: object): Promise<void> {
  const run = runningWorkflow('close', 'let the end of the method withdraw the question')
  const { id, name } = partsOf(run, 'close', [question])[0]!
  if (typeof id === 'number') throw new PawlError('bad_method', `"${name}" is a delegate, and only a question can be closed: cancel its actor`)
  run.link.need('events')
  return run.track('close', (async () => void (await run.link.value({ op: 'close', inv: await id }, run)))())
}

/** @internal Replies to the event of a question. */
export function replyTo(question: object, value: unknown): Promise<void> {
  const run = runningWorkflow('reply', 'return the result of a call')
  const { id, name } = partsOf(run, 'reply', [question])[0]!
  if (typeof id === 'number') throw new PawlError('bad_method', `"${name}" is a delegate, and only an event can get a reply`)
  const reply = present('the reply', value)
  run.link.need('replies')
  return run.track('reply', (async () => void (await run.link.value({ op: 'reply', inv: await id, value: reply }, run)))())
}

function partsOf(run: Run, what: string, waits: object[]): Part[] {
  return waits.map(one => {
    const part = parts.get(one)
    if (!part) throw new TypeError(`${what} needs the results of sleep(...), receive(...), delegate(...) and await ask(...). For actions and calls, use Promise.all`)
    if (part.run !== run) throw new PawlError('bad_method', `${what} has "${part.name}", which belongs to another run or attempt: keep it in a local variable of the workflow`)
    part.awaited?.()
    noteListener(one)
    return part
  })
}

function wait<T>(run: Run, member: 'all' | 'any', listed: Part[], read: (reply: Message, ids: (string | number)[]) => Promise<T>): Promise<T> {
  const where = run.link.where?.()
  return run.track('await', (async () => {
    const ids = await Promise.all(listed.map(part => part.id))
    const reply = await run.link.request({ op: 'wait', [member]: ids, where }, run)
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
  if (e instanceof PawlError && e.code === 'bad_payload' && !run.over && run.link.can('requests')) run.effect({ op: 'reject', inv: question, text: e.message })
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
