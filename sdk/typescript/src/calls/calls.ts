import { objectOf, targetOf } from './actor.js'
import { callingWorkflow, context, maybeRunning, running } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { data } from '../values/data.js'
import { statusOf, stop, type Status } from './cancel.js'
import { Declaration, declaredOf } from './declaration.js'
import { call, request } from './request.js'
import { UndoFunction } from './undofunction.js'
import { PawlError } from '../wire/errors.js'
import { moment, seconds, text, undoMethod, type Duration, type Fields, type Fn, type Message, type Target, type Time } from '../wire/messages.js'

/** A method that you pass without calling it: `Order.ref('17').place`, `this.place`, or a workflow's `order.ref('17')`. */
export type Method<I extends unknown[], O = unknown> = (...input: I) => O

/** The input of a method, followed by further arguments. The input is optional if the method needs none. */
export type Args<I extends unknown[], More extends [unknown?] = []> = [] extends I ? [input?: I[0], ...More] : [input: I[0], ...More]

/**
 * Ends this method or workflow and continues with another, atomically: `return tail(to.deposit, 5)`. No crash can come between the two, and
 * the original caller gets the final result.
 *
 * You must return the result of `tail`, or the call fails with `tail_misuse`. In a workflow, a tail call to the same run is the way to loop
 * without growing the record (continue-as-new).
 */
export function tail<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I>): Awaited<O>
export function tail(method: Fn, input?: unknown): unknown {
  return running('tail').tail({ tail: targetOf(method, input) })
}

/**
 * Sends a one-way message: `tell(Mailer.ref('ann').send, text)`. The target method runs exactly once, and you do not wait for it.
 *
 * In a method, the message is sent only if that method succeeds. `tell` works only in a method or a workflow; elsewhere, use
 * `await start(...)`.
 */
export function tell<I extends unknown[]>(method: Method<I>, ...input: Args<I>): void
/** Sends a one-way message from a workflow, and declares whether a redo sends it again: `tell(keepStep, mailer.send, text)`. */
export function tell<I extends unknown[]>(declared: Declaration, method: Method<I>, ...input: Args<I>): void
export function tell(first: Fn | Declaration, ...rest: unknown[]): void {
  const run = running('tell', ': elsewhere use await start(method, input)')
  const [declared, method, input] = first instanceof Declaration ? [first, rest[0] as Fn, rest[1]] : [undefined, first, rest[0]]
  run.effect({ op: 'tell', ...targetOf(method, input), clean_up: context.getStore()?.cleansUp, declared: declaredOf(declared) })
}

/**
 * Sets a durable timer that calls a method after a delay or at a time: `later('15m', this.expire)`. Use it instead of `setTimeout`,
 * because it survives restarts.
 *
 * Like `tell`, it works only in a method or a workflow, and a method that fails sets no timer. Elsewhere, use `start` with the option
 * `after`.
 */
export function later<I extends unknown[]>(when: Duration | Time, method: Method<I>, ...input: Args<I>): void
export function later(when: Duration | Time, method: Fn, input?: unknown): void {
  if (when === undefined) throw new TypeError("later needs a delay or a Date, but got undefined: write later('15m', method)")
  running('later', ': elsewhere use await start(method, input, { after })').effect({ op: 'tell', ...targetOf(method, input), ...moment(when) })
}

/** An undo (compensation) for a step. Create it with `undo` or `undoFinally`, and pass it as an option of the step. */
export class Undo {
  /** @internal */
  function?: UndoFunction
  /** @internal */
  finally?: true

  /** `actor` is the actor whose method created the undo. */
  constructor(readonly method: Fn, readonly input: unknown, readonly actor: object | undefined) {}

  /** The actor, method and input that the undo calls. If the undo names `this.method`, read this only while that actor's method is running. */
  get target(): Target {
    const target = this.function ? { to: [this.function.name, ''], method: undoMethod } : { ...targetOf(this.method), input: this.input }
    return (this.finally ? { ...target, finally: true } : target) as Target
  }
}

/**
 * Attaches an undo (compensation) to a step: `await actOn('charge', charge, cents, undo(refund))`. Declare `refund` with `undoFunction`.
 * You can pass the result to `act`, `actOn`, `once` and `delegate`.
 *
 * Pawl runs the undo if the workflow or method later fails, for example with a `Failure` or a cancellation. An undeclared
 * error, such as a `TypeError`, does not run it: Pawl parks the run until you deploy a fix.
 */
export function undo(declared: UndoFunction): Undo
/**
 * Attaches an undo (compensation) that calls a method of an actor: `undo(stock.put, 2)`. Pawl runs it if the workflow or method later
 * fails, for example with a `Failure` or a cancellation. An undeclared error parks the run instead.
 */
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
 * Like `undo`, but also runs when the workflow or method succeeds. Use it to release a lock:
 * `actOn('lock', lock, door, undoFinally(unlock))`.
 *
 * Unlike a `finally` block, it does not run while the run is parked or waits for a retry, and it needs no replay. In a workflow,
 * `dropUndos` and a tail call run it too, and wait for it to finish.
 */
export function undoFinally(declared: UndoFunction): Undo
/** Like `undo` with a method of an actor, but also runs when the workflow or method succeeds: `undoFinally(door.unlock)`. */
export function undoFinally<I extends unknown[]>(method: Method<I>, ...input: Args<I>): Undo
export function undoFinally(method: Fn | UndoFunction, input?: unknown): Undo {
  return Object.assign(undo(method as Method<[unknown]>, input), { finally: true as const })
}

/** @internal Returns the target of an undo for the running method. With bound, the caller has named the actor. */
export function undoOf(run: Run, option?: Undo, bound = false): Target | undefined {
  if (option === undefined) return undefined
  if (!(option instanceof Undo)) throw new TypeError('an undo is a method of an actor: write undo(this.refund, input)')
  if (!option.function && (objectOf(option.method, bound ? undefined : option.actor) ?? run.actor) !== run.actor) {
    throw misuse('bad_method', `an undo of another actor is used in the context of ${run.name}, as happens behind a shared queue: write act(this, name, ...)`)
  }
  return option.target
}

/**
 * Calls another actor, and gives that call a name: `await once('take', stock.take, 2)`. The last argument may be an `undo` or a declaration.
 *
 * Pawl records each call of a method. A retry of the method finds the record of this one by `name`, and not by its actor, method and input.
 * A named call is not made again even if it changed nothing that Pawl can see.
 */
export function once<I extends unknown[], O>(name: string, method: Method<I, O>, ...input: Args<I, [option?: Undo | Declaration]>): Promise<Awaited<O>>
/**
 * Makes an ordinary call from a workflow or a method, with an undo or a declaration: `await once(stock.take, 2, undo(stock.put, 2))`.
 *
 * A retry of a method makes a call with `readStep` or `repeatStep` again.
 */
export function once<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I, [option?: Undo | Declaration]>): Promise<Awaited<O>>
export function once(...args: unknown[]): Promise<unknown> {
  const run = running('once', ': elsewhere use start(method, input, { key })')
  const unnamed = typeof args[0] === 'function'
  const [name, method, input, option] = (unnamed ? [undefined, ...args] : args) as [string, Fn, unknown, (Undo | Declaration)?]
  const members = option instanceof Declaration ? { declared: declaredOf(option) } : { undo: undoOf(run, option) }
  return call({ op: 'call', ...targetOf(method, input), name: unnamed ? undefined : text('the name of a call', name), ...members })
}

/** The options of `start`. */
export interface StartOptions {
  /** An idempotency key. If you repeat a start with the same key for the same actor, you get the first invocation and nothing new starts. */
  key?: string
  /** Delays the start by a duration, or until a time. */
  after?: Duration | Time
  /** A deadline: Pawl cancels the invocation if it has not ended after this long. The time counts from the end of the delay in `after`. */
  within?: Duration
  /**
   * Reuses a workflow id: starts a new run if the previous run with this id has ended. Without this option, `start` only finds the ended
   * run.
   *
   * The value is the idempotency key of this start, so repeating the start creates no further run. Outside of methods, the start first
   * waits until a canceled run and the previous run's undos have ended.
   */
  newRun?: string
}

/**
 * A handle to a workflow run or a method call that has been durably started. You get it from `start` or `attach`.
 *
 * If a client started a workflow, the handle stays tied to the run that this start created or found. Once a later run reuses the id, the
 * handle throws `not_found`.
 */
export interface Invocation<O> {
  /** The id of the invocation. Pass it to `attach` to get a handle in any process. */
  readonly id: string
  /**
   * True if this `start` created the workflow run. False if a run with that id already existed, in which case your input was ignored.
   *
   * Only a client knows this at once. Elsewhere, reading it throws `bad_method`; in a workflow, use `await hasBegun()`.
   */
  readonly began: boolean
  /**
   * Resolves to true if this `start` created the workflow run, and to false if a run with that id already existed. It works in clients and
   * in workflows, where each call is a recorded step.
   *
   * Suppose a workflow's start finds a run that has ended or has a different input. That is often a mistake, so unless you call `hasBegun`,
   * Pawl lists a `dropped_start` in `pawl problems`.
   */
  hasBegun(): Promise<boolean>
  /** Waits until the invocation ends, and returns its result or throws its error. */
  result(): Promise<O>
  /** Returns the current status at once, without waiting for the invocation to end. */
  status(): Promise<Status>
  /**
   * Requests cancellation. The waits and actions of the invocation, and of everything that it calls, throw a `PawlError` with the code
   * `canceled`, which the code may catch.
   *
   * It does not wait for the invocation to end, and does nothing if it has already ended. In a method, the cancellation is recorded
   * together with that method's outcome.
   */
  cancel(reason?: string): Promise<void>
}

/**
 * Starts a workflow run or a method call in the background, and returns a handle to it:
 *
 * ```ts
 * const run = await start(order.ref('17'), input)
 * console.log(await run.result())
 * ```
 *
 * Once the promise resolves, no crash can lose the work. If a run with this workflow id already exists, `start` returns that run and
 * ignores your input; `began` tells you which happened. If that run has a different input, `result` rejects with `key_reused`.
 *
 * In a method, a start is sent at once, and a retry does not repeat it. It is an effect, so a method that then fails may be held.
 */
export function start<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I, [options?: StartOptions]>): Promise<Invocation<Awaited<O>>>
export function start(method: Fn, input?: unknown, { key, after, within, newRun }: StartOptions = {}): Promise<Invocation<unknown>> {
  const deadline = within === undefined ? undefined : seconds(within)
  const m: Fields = { op: 'start', ...targetOf(method, input), key: key === undefined ? key : text('a key', key), ...moment(after), within: deadline }
  if (newRun !== undefined) {
    if (key !== undefined) throw new TypeError('newRun is the key of its start: leave key out')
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
  throw new PawlError('bad_method', 'a method or a workflow cannot wait for a start with newRun: to wait for the result, use delegate, and give the child run an id of its own')
}

function refuseBegan(): never {
  throw new PawlError('bad_method', 'it is unknown whether this start created a run. Read began only in a client, on the result of starting a workflow. In a workflow, use await invocation.hasBegun()')
}

function askWhetherBegan(startedBy: unknown): Promise<boolean> {
  const run = maybeRunning('hasBegun')
  if (startedBy === undefined || !run) refuseBegan()
  return request({ op: 'began', start: startedBy }, Boolean) // a placeholder becomes a boolean too
}

/**
 * Returns a handle to an existing invocation, from its `Invocation.id`, in any process. To find a run by its workflow id, use
 * `order.attach(id)` instead.
 */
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
