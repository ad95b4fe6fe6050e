import { objectOf, targetOf } from './actor.js'
import { callingWorkflow, context, maybeRunning, running } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { data } from '../values/data.js'
import { statusOf, stop, type Status } from './cancel.js'
import { Declaration, declaredOf } from './declaration.js'
import { link } from './process.js'
import { call, request } from './request.js'
import { UndoFunction } from './undofunction.js'
import { PawlError } from '../wire/errors.js'
import { moment, seconds, text, undoMethod, type Duration, type Fields, type Fn, type Message, type Target } from '../wire/messages.js'

/** A method of a reference or of `this`, which is named and not called. */
export type Method<I extends unknown[], O = unknown> = (...input: I) => O

/** The input of a method, and further arguments. */
export type Args<I extends unknown[], More extends [unknown?] = []> = [] extends I ? [input?: I[0], ...More] : [input: I[0], ...More]

/** Ends this method and begins another, in one step that no failure can split: `return tail(to.deposit, 5)`. */
export function tail<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I>): Awaited<O>
export function tail(method: Fn, input?: unknown): unknown {
  return running('tail').tail({ tail: targetOf(method, input) })
}

/** Runs a method exactly once if this one succeeds, without waiting for it. */
export function tell<I extends unknown[]>(method: Method<I>, ...input: Args<I>): void
/** A workflow puts a declaration first: `tell(keepStep, mailer.send, text)`. */
export function tell<I extends unknown[]>(declared: Declaration, method: Method<I>, ...input: Args<I>): void
export function tell(first: Fn | Declaration, ...rest: unknown[]): void {
  const run = running('tell', ': elsewhere use await start(method, input)')
  const [declared, method, input] = first instanceof Declaration ? [first, rest[0] as Fn, rest[1]] : [undefined, first, rest[0]]
  run.effect({ op: 'tell', ...targetOf(method, input), clean_up: context.getStore()?.cleansUp, declared: declaredOf(run, declared) })
}

/** A tell after a delay, or at a time. It survives every restart: `later('15m', this.expire)`. */
export function later<I extends unknown[]>(when: Duration | Date, method: Method<I>, ...input: Args<I>): void
export function later(when: Duration | Date, method: Fn, input?: unknown): void {
  if (when === undefined) throw new TypeError("later needs a delay or a Date, and has undefined: write later('15m', method)")
  running('later', ': elsewhere use await start(method, input, { after })').effect({ op: 'tell', ...targetOf(method, input), ...moment(when) })
}

/** The result of `undo` and `undoFinally`. */
export class Undo {
  /** @internal */
  function?: UndoFunction
  /** @internal */
  finally?: true

  /** The actor is that of the code which has made the undo. */
  constructor(readonly method: Fn, readonly input: unknown, readonly actor: object | undefined) {}

  /** The actor, the method and the input of the undo. For `this.method`, read it in the running method. */
  get target(): Target {
    const target = this.function ? { to: [this.function.name, ''], method: undoMethod } : { ...targetOf(this.method), input: this.input }
    return (this.finally ? { ...target, finally: true } : target) as Target
  }
}

/** An option of `act`, `once` and `delegate`: the function that takes it back if the invocation ends with an error. */
export function undo(declared: UndoFunction): Undo
/** Likewise, with a method of an actor and its input. */
export function undo<I extends unknown[]>(method: Method<I>, ...input: Args<I>): Undo
export function undo(method: Fn | UndoFunction, input?: unknown): Undo {
  if (method instanceof UndoFunction) {
    if (input !== undefined) throw new TypeError(`the undo function ${method.name} gets the input of its step: write undo(${method.name})`)
    return Object.assign(new Undo(() => {}, undefined, undefined), { function: method })
  }
  if (typeof method !== 'function') targetOf(method) // throws
  return new Undo(method, data('input', input), context.getStore()?.run?.actor)
}

/**
 * Is an `undo` that is also sent if the invocation succeeds, such as the release of a lock. Unlike a `finally` block, it is not sent while
 * a run is parked or waits for a retry, and it needs no replay. In a workflow, `dropUndos` and a tail call send it too, and the run continues
 * when it has ended.
 */
export function undoFinally(declared: UndoFunction): Undo
export function undoFinally<I extends unknown[]>(method: Method<I>, ...input: Args<I>): Undo
export function undoFinally(method: Fn | UndoFunction, input?: unknown): Undo {
  return Object.assign(undo(method as Method<[unknown]>, input), { finally: true as const })
}

/** @internal Returns the target of an undo for the running method. With bound, the caller has named the actor. */
export function undoOf(run: Run, option?: Undo, bound = false): Target | undefined {
  if (option === undefined) return undefined
  if (!(option instanceof Undo)) throw new TypeError('an undo is a method of an actor: write undo(this.refund, input)')
  if (option.finally || option.function) run.link.need('finally')
  if (!option.function && (objectOf(option.method, bound ? undefined : option.actor) ?? run.actor) !== run.actor) {
    throw misuse('bad_method', `an undo of another actor is used in the context of ${run.name}, as happens behind a shared queue: write act(this, name, ...)`)
  }
  return option.target
}

/** Makes a call once over all attempts of this method. A later attempt finds it by its name. */
export function once<I extends unknown[], O>(name: string, method: Method<I, O>, ...input: Args<I, [option?: Undo | Declaration]>): Promise<Awaited<O>>
/** Gives an undo to a call that a workflow makes. A replay repeats no call, so the call needs no name: `once(stock.take, 2, undo(stock.put, 2))`. */
export function once<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I, [option?: Undo | Declaration]>): Promise<Awaited<O>>
export function once(...args: unknown[]): Promise<unknown> {
  const run = running('once', ': elsewhere use start(method, input, { key })')
  const unnamed = run.inWorkflow && typeof args[0] === 'function'
  const [name, method, input, option] = (unnamed ? [undefined, ...args] : args) as [string, Fn, unknown, (Undo | Declaration)?]
  const members = option instanceof Declaration ? { declared: declaredOf(run, option) } : { undo: undoOf(run, option) }
  if (typeof name === 'function') throw new TypeError('in a method of an actor, once needs a name first: write once(name, method, input)')
  return call({ op: 'call', ...targetOf(method, input), name: unnamed ? undefined : text('the name of a call', name), ...members })
}

export interface StartOptions {
  /** Starts with the same key, for the same actor, are one invocation. */
  key?: string
  /** A delay, or the time at which the method begins. */
  after?: Duration | Date
  /** A deadline, counted from the end of the delay, at which the invocation is cancelled. */
  within?: Duration
  /**
   * Begins a new run of a workflow if the last run with its id has ended. The value is a key that names the start, so that a repetition
   * begins no further run. Outside of methods the start waits for a canceled run, and for the last run's undos.
   */
  newRun?: string
}

/**
 * An invocation that is recorded. Any process can wait for it by its id. The result of a client's `start` belongs to the run that
 * the start has begun or found, and gives the error `not_found` once a later run has the id.
 */
export interface Invocation<O> {
  readonly id: string
  /**
   * Whether the start of a workflow has begun a run. If not, it has found the run of another start, and has dropped its input.
   * Reading it throws the error `bad_method` if that is unknown, as in a method. A workflow uses `hasBegun`.
   */
  readonly began: boolean
  /**
   * Is `began` for clients and for workflows of edition 3, where each call is a step. If such a workflow does not ask, and its start finds
   * an ended run or a run with another input, operators get a report with the code `dropped_start`.
   */
  hasBegun(): Promise<boolean>
  result(): Promise<O>
  /** Describes the invocation, without waiting for its end. */
  status(): Promise<Status>
  /**
   * Ends the waits and actions of the invocation and of its callees, with the error `canceled`, which they may catch.
   * It does not wait for the end, and does nothing after it. In a method it is recorded with the outcome.
   */
  cancel(reason?: string): Promise<void>
}

/** Starts an invocation of its own, or the run of a workflow unless its id has one. The promise resolves when no failure can lose it. */
export function start<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I, [options?: StartOptions]>): Promise<Invocation<Awaited<O>>>
export function start(method: Fn, input?: unknown, { key, after, within, newRun }: StartOptions = {}): Promise<Invocation<unknown>> {
  const deadline = within === undefined ? undefined : Math.max(seconds(within), 1e-6) // 0 is no deadline
  if (deadline) link().need('cancel')
  const m: Fields = { op: 'start', ...targetOf(method, input), key: key === undefined ? key : text('a key', key), ...moment(after), within: deadline }
  if (newRun !== undefined) {
    if (key !== undefined) throw new TypeError('newRun is the key of its start: leave key out')
    link().need('new_run')
    Object.assign(m, { key: text('the key in newRun', newRun), new_run: true })
  }
  const inWorkflow = !!callingWorkflow()
  let answer: Message | undefined
  return request(m, id => {
    const started = invocation(id as string, inWorkflow ? m['n'] : undefined, answer)
    if (m['new_run'] && m['run'] !== undefined) started.result = refuseResult // the id may still have the last run
    return started
  }, done => { answer = done })
}

function refuseResult(): never {
  throw new PawlError('bad_method', 'a method or a workflow cannot wait for a start with newRun: delegate to a run with an id of its own')
}

function refuseBegan(): never {
  throw new PawlError('bad_method', 'it is unknown whether a run has begun: a client learns that about its start of a workflow from an engine newer than 0.7, and so does a workflow of edition 3 with await invocation.hasBegun()')
}

function askWhetherBegan(startedBy: unknown): Promise<boolean> {
  const run = maybeRunning('hasBegun')
  if (startedBy === undefined || !run?.hasRule('startReplies')) refuseBegan()
  run.link.need('own_runs')
  return request({ op: 'began', start: startedBy }, Boolean) // a placeholder becomes a boolean too
}

/** Refers to an invocation by its id. */
export const attach = <O = unknown>(id: string): Invocation<O> => invocation(id)

/** `startedBy` is the number of the request with which a workflow has started the invocation. The message is the answer to a start. */
const invocation = <O>(id: string, startedBy?: unknown, { began, run_token }: Partial<Message> = {}): Invocation<O> => Object.defineProperty<Invocation<O>>({
  id,
  get began() { return began ?? refuseBegan() },
  hasBegun: () => (began === undefined ? askWhetherBegan(startedBy) : Promise.resolve(began)),
  result: () => request({ op: 'attach', inv: text('an id', id), start: startedBy, run_token }),
  status: () => statusOf(id, run_token),
  cancel: reason => stop(id, run_token, reason),
}, 'began', { enumerable: false }) // a copy or JSON must not throw
