// Flows from top to bottom: actions and questions.

import { Actor, actorOf } from './actor.js'
import { link } from './process.js'
import { Undo, undoOf } from './calls.js'
import { Declaration, declaredOfAction } from './declaration.js'
import { parts, questionOf, type Question } from './question.js'
import { request } from './request.js'
import { UndoFunction } from './undofunction.js'
import { awaitOne, closeOne, replyTo } from './waits.js'
import { WorkflowRun } from './workflow.js'
import { Action } from '../running/action.js'
import { asSeveral, checkUndoParameters, split } from '../running/arguments.js'
import { context, inMethodOf, running } from '../running/context.js'
import { inputOfTries } from '../running/inputs.js'
import { checkKeyParameter, usesKeyParameter } from '../running/keyparameter.js'
import { misuse } from '../running/misuse.js'
import { comparable, present } from '../values/data.js'
import type { DecimalResult, IfDecimal } from '../values/decimal.js'
import { PawlError } from '../wire/errors.js'
import { Backoff, defaults, withDefaults } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import type { Run } from '../running/run.js'
import { parsed, validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'
import { text, type Duration, type Fn } from '../wire/messages.js'

/** In an undo: returns the idempotency key of the action that is being undone, so that you can cancel that request. Elsewhere it returns ''. */
export const undoneId = (): string => context.getStore()?.run?.message.key ?? ''

/**
 * Returns the idempotency key of the running action, for code that does not get the key as a parameter. It throws outside of an action.
 *
 * In an undo function it returns the undo's own key. Send that key with a refund, so that a retry does not refund twice.
 */
export function actionKey(): string {
  const own = context.getStore()?.try
  if (!own?.key) throw misuse('not_in_method', 'actionKey works only in an action or an undo function. In the tool of an agent, use toolKey')
  own.hasReadKey = true
  return own.key
}

/** An option of `act` and `actOn`: an `undo`, a `backoff`, a `limit`, a schema of the result, or a declaration such as `atMostOnce`. */
export type ActOption = Undo | Limit | Backoff | Schema | Declaration | undefined

/** The options of an action whose result has a Decimal. A schema may convert that. */
export type WithDecimal<T> = IfDecimal<T, Exclude<ActOption, Schema>[]>

type GivenOption = Exclude<ActOption, undefined>

/** The constraint keeps the types of literals, such as 'EUR'. */
type Value = string | number | boolean | bigint | null | undefined | object

/** Two or more arguments of an action, and then its options. */
export type Several = [Value, Value, ...Value[]]

/** The arguments in such a list, between further parameters. A value of the type any counts as an argument. */
export type Around<Before extends unknown[], R extends unknown[], After extends unknown[]> = R extends [...infer Front, infer Last]
  ? (0 extends 1 & Last ? [...Before, ...R, ...After] : [Last] extends [GivenOption] ? Around<Before, Front, After> : [...Before, ...R, ...After])
  : never

/** The arguments for a function with these parameters, of which the last may be the key, and then the options. */
export type ArgumentsFor<P extends unknown[]> = [...(P | (P extends [...infer Front, infer Last] ? (string extends Last ? Front : never) : never)), ...GivenOption[]] & Several

/** The name of an action with several arguments, in the overloads that match only a result with a Decimal. */
export type NameIfDecimal<T, R extends unknown[]> = [Extract<R[number], Schema>] extends [never] ? IfDecimal<T, [string]>[0] : never

/** @internal The option with which `transact` marks its action. */
export const transaction = {} as ActOption

/** @internal The option with which an agent marks the action of a tool. */
export const ofTool = {} as ActOption

/** The owner of an action: `this` in a method, or the third argument of a workflow's function. */
export type Owner = Actor | WorkflowRun

/** @internal */
export const isOwner = (first: unknown): first is Owner => first instanceof Actor || first instanceof WorkflowRun

/** Pawl cannot record a `Decimal`, so this overload makes such a result a compile error. Convert the value, for example with `toFixed()`. */
export function act<T>(owner: Owner, name: string, code: (key: string) => T, ...options: WithDecimal<T>): DecimalResult<T>
export function act<T>(name: string, code: (key: string) => T, ...options: WithDecimal<T>): DecimalResult<T>
/**
 * Runs a side effect, such as an HTTP request, as an action, and records its result. If the method is retried after a crash, it gets the
 * recorded result and `code` does not run again.
 *
 * ```ts
 * const receipt = await act(this, 'charge', key => bank.charge(cents, key), undo(this.refund, cents))
 * ```
 *
 * If the process dies before the result is recorded, `code` runs again with the same `key`. So send that idempotency key to your provider.
 *
 * What happens next depends on how `code` ends:
 *
 * - It returns a value: Pawl records it. A value that is not data, or that the schema rejects, parks the invocation. So does a recorded
 *   value that a later release's schema rejects.
 * - It throws a declared error, meaning a `Failure` or a class in the workflow's option `errors`: this says that nothing happened. Pawl
 *   records the error and throws it to you. But if an earlier attempt may have taken effect, you get a plain `Error` for which
 *   `outcomeUnknown` is true, and the undo and the key are kept.
 * - It throws a programming error, such as a `TypeError`, and has not used its key: a retry could repeat its effect, so Pawl parks the
 *   invocation until the next release. An action that is declared as a read, or as safe to repeat, is retried.
 * - It throws anything else, including `retry` and `notDone`: Pawl retries it until it has an answer.
 *
 * A cancellation aborts `signal()`. If `code` still returns a value, Pawl records it. Otherwise `act` throws a `PawlError` with the code
 * `canceled`, and so do all later actions.
 *
 * Only its timeout interrupts the attempt of an action with an undo or `atMostOnce`, so that the undo cannot overtake it. After a cancellation
 * the undo gets the value, and `act` throws `canceled`. Long work is interrupted: it has a `progressTimeout`, or saves progress without a `timeout`.
 *
 * Await every action. Once the method has returned or failed, no further attempt starts, and a failure aborts the `signal()` of the running
 * attempts. The method ends only after those attempts.
 *
 * @param owner `this` in a method. It ties the action to this actor, even if a shared queue or pool runs the code. In such a queue, a
 * workflow passes its run.
 * @param options In any order: an `undo`, a `backoff`, a declaration such as `atMostOnce`, up to four limits, and a schema of the result.
 */
export function act<T>(owner: Owner, name: string, code: (key: string) => T, ...options: ActOption[]): Promise<Awaited<T>>
/**
 * In a workflow: runs a side effect as an action, and records its result: `await act('charge', key => bank.charge(cents, key))`. Prefer
 * `actOn`, which also checks the input in a replay, and whose comment has the rules.
 *
 * In a method of an actor, you must pass `this` first.
 */
export function act<T>(name: string, code: (key: string) => T, ...options: ActOption[]): Promise<Awaited<T>>
export function act(...args: unknown[]): Promise<unknown> {
  return withOwner('act', args, begin)
}

/** Pawl cannot record a `Decimal`, so this overload makes such a result a compile error. Convert the value, for example with `toFixed()`. */
export function actOn<I, T>(name: string, code: (input: I, key: string) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
export function actOn<I, T>(owner: Owner, name: string, code: (input: I, key: string) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
/**
 * Runs a side effect, such as an HTTP request, as a step of a workflow. Pawl records the result, so a replay does not run the function
 * again.
 *
 * ```ts
 * const receipt = await actOn('charge', charge, card, cents, undo(refund)) // calls charge(card, cents, key)
 * ```
 *
 * After a crash, a timeout or an unexpected exception, Pawl calls the function again with the same `key`. Send that idempotency key to your
 * provider, or the effect may happen twice. To stop the retries, throw a `Failure`: it says that nothing happened, and your workflow can
 * catch it. See `act` for cancellation and the other details.
 *
 * The arguments and the result must be data. A replay matches the step by its name and its arguments, and parks the run if they have
 * changed. Each attempt gets its own copy of them as they were at this call.
 *
 * @param options In any order: an `undo`, a `backoff`, a declaration such as `atMostOnce`, up to four limits, and a schema of the result.
 */
export function actOn<I, T>(name: string, code: (input: I, key: string) => T, input: I, ...options: ActOption[]): Promise<Awaited<T>>
/** Runs `code(input, key)` as an action, as `act` does. A method passes `this` first. A task in a shared queue passes its workflow's run. */
export function actOn<I, T>(owner: Owner, name: string, code: (input: I, key: string) => T, input: I, ...options: ActOption[]): Promise<Awaited<T>>
/** Makes a result with a `Decimal` a compile error, as above. */
export function actOn<R extends Several, T>(name: NameIfDecimal<T, R>, code: (...args: Around<[], R, [key: string]>) => T, ...rest: R): DecimalResult<T>
export function actOn<R extends Several, T>(owner: Owner, name: NameIfDecimal<T, R>, code: (...args: Around<[], R, [key: string]>) => T, ...rest: R): DecimalResult<T>
/** Runs `code(a, b, key)` as an action. The options follow the arguments. If an argument is missing, Pawl refuses the action. */
export function actOn<R extends Several, T>(name: string, code: (...args: Around<[], R, [key: string]>) => T, ...rest: R): Promise<Awaited<T>>
export function actOn<R extends Several, T>(owner: Owner, name: string, code: (...args: Around<[], R, [key: string]>) => T, ...rest: R): Promise<Awaited<T>>
/** Takes the types of several arguments from the function, as a literal inside an object needs. */
export function actOn<P extends unknown[], T>(name: string, code: (...args: P) => T, ...rest: NoInfer<ArgumentsFor<P>>): Promise<Awaited<T>>
export function actOn<P extends unknown[], T>(owner: Owner, name: string, code: (...args: P) => T, ...rest: NoInfer<ArgumentsFor<P>>): Promise<Awaited<T>>
export function actOn(...args: unknown[]): Promise<unknown> {
  return actOnCopies(args, (perform, nextArguments, key) => perform(...nextArguments(), key))
}

/** @internal Is `actOn` with its arguments, for an attempt that may call the code more than once. */
export function actOnCopies(args: unknown[], oneTry: (code: Fn, nextArguments: () => unknown[], key: string) => unknown): Promise<unknown> {
  return withOwner('actOn', args, (bound, [name, code, ...values]) => {
    running('actOn')
    if (typeof code !== 'function') throw new TypeError(`the action "${name}" needs a function, and then its input: write actOn(name, (input, key) => ..., input)`)
    const inTransaction = values.includes(transaction)
    const [given, options] = split(name as string, code as Fn, values, isOption, inTransaction)
    if (given.length === 1 && !inTransaction) checkKeyParameter(name as string, code as Fn, 1)
    const undo = options.find(o => o instanceof Undo)?.function
    if (undo?.code) checkUndoParameters(name as string, undo.name, undo.code, given.length)
    const what = `the input of the action "${name}"`
    const recorded = given.length === 1 ? comparable(what, given[0]) : asSeveral(comparable(what, given))
    const nextArguments = inputOfTries(given)
    return begin(bound, [name, (key: string) => oneTry(code as Fn, nextArguments, key), ...options], recorded, () => usesKeyParameter(code as Fn, given.length))
  })
}

/** Calls use in the context of the owner, if the arguments begin with an owner. */
function withOwner<T>(what: string, args: unknown[], use: (bound: boolean, rest: unknown[]) => T): T {
  const first = args[0]
  if (!isOwner(first)) return withoutOwner(args, use)
  const code = () => use(true, args.slice(1))
  return first instanceof Actor ? inMethodOf(first, what, code) : first.enter(code)
}

/** Behind a shared queue the context may be that of another method, whose record would get the action and its undo. */
function withoutOwner<T>(args: unknown[], use: (bound: boolean, rest: unknown[]) => T): T {
  const { run, action } = context.getStore() ?? {}
  if (run?.actor instanceof Actor && !action) {
    throw misuse('bad_method', `the action "${args[0]}" in ${run.name} does not name its actor: pass this first, as in act(this, name, ...)`)
  }
  return use(false, args)
}

const isSchema = (option: ActOption): option is Schema => !!(option as Partial<Schema> | undefined)?.['~standard']

/** A function is no data, so it counts as an option: an undo that lacks its `undo(...)`. */
const isOption = (v: unknown): boolean =>
  v === transaction || v === ofTool || typeof v === 'function' || isSchema(v as ActOption) || [Undo, UndoFunction, Limit, Backoff, Declaration].some(kind => v instanceof kind)

function begin(bound: boolean, args: unknown[], input?: unknown, usesKey?: () => boolean): Promise<unknown> {
  const [name, code, ...options] = args as [string, (key: string) => unknown, ...ActOption[]]
  const run = running('act')
  text('the name of an action', name)
  if (typeof code !== 'function') throw new TypeError(`the action "${name}" needs a function: write act(this, name, key => ...)`)
  checkKeyParameter(name, code, 0)
  const [limits, policies] = [options.filter(o => o instanceof Limit).map(l => l.members), options.filter(o => o instanceof Backoff)]
  const schemas = options.filter(isSchema)
  const declared = declaredOfAction(name, options.filter(o => o instanceof Declaration))
  const undos = options.filter(o => o && o !== transaction && o !== ofTool && !(o instanceof Limit || o instanceof Backoff || o instanceof Declaration || isSchema(o))) as Undo[]
  if (undos.length > 1 || policies.length > 1 || schemas.length > 1) throw new TypeError(`the action "${name}" can have one undo(...), one backoff(...), and limits, and one schema: remove the duplicate or unknown option`)
  const policy = policies[0] ? withDefaults(policies[0]) : defaults
  const also = limits.length > 1 ? limits.slice(1) : undefined
  const members = { op: 'act', input, transaction: options.includes(transaction) || undefined, tool: options.includes(ofTool) || undefined, undo: undoOf(run, undos[0], bound), ...declared, under: limits[0], also, backoff: policy?.members, stay: (!run.inWorkflow && hasTimer(run)) || undefined }
  const action = new Action(run, name, code, policy, schemas[0], usesKey ?? (() => usesKeyParameter(code as Fn, 0)))
  return run.track(`the action "${name}"`, action.perform(members), true, action.begun)
}

const racing = new WeakMap<Fn, boolean>()

/**
 * Reports whether the running method races promises, as for a time-out. Such a time would begin again after a rest.
 * This guess from the code is no model to follow.
 */
function hasTimer(run: Run): boolean {
  const method = run.type.methods.get(run.message.method)
  if (method && !racing.has(method)) racing.set(method, /\bPromise\.(race|any)\b/.test(String(method)))
  return !!method && racing.get(method)!
}

/** @internal The `Question` that has the outcome of a child. A wait names it by its number. */
export class Delegated implements Question<never> {
  constructor(readonly run: Run, name: string, readonly number: number) {
    parts.set(this, { run, name, id: number })
  }

  get id(): never {
    throw new PawlError('bad_method', 'the result of delegate(...) has no id: wait for it with its wait(), or with all or any')
  }

  wait(): Promise<never> {
    return awaitOne(this)
  }

  close(): Promise<void> {
    return closeOne(this)
  }

  reply(value: unknown): Promise<void> {
    return replyTo(this, value)
  }
}

/**
 * Opens a wait for an event (signal) from a person or another system, and returns it without blocking. Use it instead of `receive` if you
 * need the wait's `id` first, for example for an approval link:
 *
 * ```ts
 * const approval = await ask<boolean>('approval', expense, { within: '3d' })
 * await actOn('mail', sendLink, approval.id) // the link's handler calls answer(id, true)
 * const isApproved = await approval.wait()
 * ```
 *
 * Operators see `subject` with the wait. If an `answer` does not match `schema` (or, without a schema, the shape of `example`), Pawl
 * rejects it and the wait stays open. Your code gets the value as the schema parses it.
 */
export function ask<T>(name: string, subject?: unknown, options: { within?: Duration; example?: T; schema?: AnswerSchema<T> } = {}): Promise<Question<T>> {
  const [run, validator] = [running('ask'), validatorOf(options.schema)]
  return request(questionOf(run, name, subject, options), id => {
    const holdingActor = () => (running('wait'), request({ op: 'await', inv: id }, value => parsed('the answer', validator, value)) as Promise<T>)
    const wait = () => (run.inWorkflow ? awaitOne<T>(question) : holdingActor())
    const question: Question<T> = { id: id as string, wait, close: () => closeOne(question), reply: value => replyTo(question, value) }
    parts.set(question, { run, name, id: question.id, validator })
    return question
  })
}

/**
 * Sends an event to the wait with this id, which comes from `ask`. Only the first answer counts.
 *
 * Inside a method or a workflow, call it in an action. If the event may arrive before anything waits for it, use `offer`.
 */
export function answer(id: string, value: unknown): Promise<void>
/**
 * Sends an event to a run or an actor that is already waiting for it: `await answer(order.ref(id), 'approval', true)`. Only the first
 * answer counts.
 *
 * It throws if nothing is waiting for that name. If the event may arrive early, as a webhook can, use `offer`.
 */
export function answer(actor: object, name: string, value: unknown): Promise<void>
export async function answer(of: string | object, ...rest: unknown[]): Promise<void> {
  const { run, action } = context.getStore() ?? {}
  if (run && !action) throw misuse('bad_method', 'answer takes effect at once, even if this method or workflow fails or runs again: call it inside act, or use offer')
  const inv = typeof of === 'string' ? text('an id', of) : await link().value({ op: 'find', to: actorOf(of), name: text('the name of an event', rest.shift() as string) }, run)
  await link().value({ op: 'answer', inv, value: present('the answer', rest[0]) }, run)
}
