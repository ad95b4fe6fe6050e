// Flows from top to bottom: actions and questions.

import { Actor, actorOf, targetOf } from './actor.js'
import { link } from './process.js'
import { undoOf, type Undo } from './calls.js'
import { Declaration, declaredOfAction } from './declaration.js'
import { parts, questionOf, type Answer, type Question } from './question.js'
import { request } from './request.js'
import { awaitOne, closeOne, replyTo } from './waits.js'
import { WorkflowRun } from './workflow.js'
import { Action } from '../running/action.js'
import { context, inMethodOf, running } from '../running/context.js'
import { inputOfTries } from '../running/inputs.js'
import { warnOfKeyParameter } from '../running/keyparameter.js'
import { misuse } from '../running/misuse.js'
import { comparable, present } from '../values/data.js'
import type { DecimalResult, IfDecimal } from '../values/decimal.js'
import { hasRule } from '../wire/edition.js'
import { PawlError } from '../wire/errors.js'
import { Backoff, defaultPolicy, withDefaults } from '../running/backoff.js'
import { Limit } from '../running/limit.js'
import type { Run } from '../running/run.js'
import { handOver } from '../running/schemas.js'
import { parsed, validatorOf, type AnswerSchema, type Schema } from '../values/shape.js'
import { text, type Duration, type Fields, type Fn } from '../wire/messages.js'

/** In a method that runs as an undo: returns the key of the action that it takes back. Otherwise ''. */
export const undoneId = (): string => context.getStore()?.run?.message.key ?? ''

/** Returns the idempotency key of the running action. In an undo function it is the undo's own key, which a refund needs. */
export function actionKey(): string {
  const key = context.getStore()?.try?.key
  if (!key) throw misuse('not_in_method', 'actionKey works only in an action or an undo function. A tool has toolKey')
  return key
}

export type ActOption = Undo | Limit | Backoff | Schema | Declaration | undefined

/** The options of an action whose result has a Decimal. A schema may convert that. */
export type WithDecimal<T> = IfDecimal<T, Exclude<ActOption, Schema>[]>

/** @internal The option with which `transact` marks its action. */
export const transaction = {} as ActOption

/** @internal The option with which an agent marks the action of a tool. */
export const ofTool = {} as ActOption

/** The owner of an action: `this` in a method, or the third argument of a workflow's function. */
export type Owner = Actor | WorkflowRun

/** @internal */
export const isOwner = (first: unknown): first is Owner => first instanceof Actor || first instanceof WorkflowRun

/** Makes a result with a Decimal a compile error. */
export function act<T>(owner: Owner, name: string, code: (key: string) => T, ...options: WithDecimal<T>): DecimalResult<T>
export function act<T>(name: string, code: (key: string) => T, ...options: WithDecimal<T>): DecimalResult<T>
/**
 * Does something outside of Pawl, and records the result: a later attempt of the method gets that
 * result instead. If the process dies in between, the code runs again with the same key.
 *
 * A Failure is a refusal: it says that nothing has happened, and is recorded and thrown. So is an exception whose class the workflow
 * lists in `errors`. After an error of the network, `retry` or `notDone`, the code runs again. It also does after any other exception, and the
 * tenth of those parks the invocation, unless its policy is patient.
 * The options are an undo, a `backoff`, a `Declaration`, up to four limits, for which each try waits, and a Standard Schema of the result.
 * A result that does not fit the schema parks the invocation, also if an earlier release has recorded the result.
 *
 * A refusal after a try that may have happened keeps the undo and the key, and arrives as a plain Error: see `outcomeUnknown`.
 * A result that is not data parks the invocation.
 *
 * A cancel aborts the `signal()` of the code. A value that the code still returns is recorded. Otherwise act throws
 * a PawlError with the code `canceled`, as all later actions do.
 *
 * A step ends after its open actions. Once the method has returned or failed, no further try begins; after a failure,
 * the `signal()` of the running tries is aborted.
 *
 * A try runs to its answer if it has a `timeout` and no `progressTimeout`, and is `atMostOnce` or, in edition 3, has an undo. No cancel and no
 * failure aborts its signal, so its undo cannot overtake it. After a cancel the undo gets its value, and act throws `canceled`.
 *
 * The first argument, `this`, ties the action to the method that holds this actor, also behind a shared queue or pool.
 * There a workflow passes its run.
 */
export function act<T>(owner: Owner, name: string, code: (key: string) => T, ...options: ActOption[]): Promise<Awaited<T>>
/** Makes an action of the workflow in whose async context it is called. A method must pass `this` first. */
export function act<T>(name: string, code: (key: string) => T, ...options: ActOption[]): Promise<Awaited<T>>
export function act(...args: unknown[]): Promise<unknown> {
  return withOwner('act', args, begin)
}

/** Makes a result with a Decimal a compile error. */
export function actOn<I, T>(name: string, code: (input: I, key: string) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
export function actOn<I, T>(owner: Owner, name: string, code: (input: I, key: string) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
/**
 * Is `act` with an input, which must be data: `actOn('charge', charge, order)` calls `charge(order, key)`. A replay finds the
 * record by the name and the input, and parks the run instead of using the result for another input.
 *
 * In edition 3 each try gets its own copy of the input as it is at this call.
 */
export function actOn<I, T>(name: string, code: (input: I, key: string) => T, input: I, ...options: ActOption[]): Promise<Awaited<T>>
export function actOn<I, T>(owner: Owner, name: string, code: (input: I, key: string) => T, input: I, ...options: ActOption[]): Promise<Awaited<T>>
export function actOn(...args: unknown[]): Promise<unknown> {
  const [name, code] = isOwner(args[0]) ? args.slice(1) : args
  if (typeof code === 'function') warnOfKeyParameter(name as string, code as Fn, 1)
  return actOnCopies(args, (perform, nextInput, key) => perform(nextInput(), key))
}

/** @internal Is `actOn` with its arguments, for a try that may call the code more than once. */
export function actOnCopies(args: unknown[], oneTry: (code: Fn, nextInput: () => unknown, key: string) => unknown): Promise<unknown> {
  return withOwner('actOn', args, (bound, [name, code, input, ...options]) => {
    running('actOn').link.need('replay')
    if (typeof code !== 'function') throw new TypeError(`the action "${name}" needs a function, and then its input: write actOn(name, (input, key) => ..., input)`)
    const recorded = comparable(`the input of the action "${name}"`, input)
    const nextInput = inputOfTries(`the action "${name}"`, input)
    return begin(bound, [name, (key: string) => oneTry(code as Fn, nextInput, key), ...options], recorded)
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
  if (hasRule('actionsNameActor') && run?.actor instanceof Actor && !action) {
    throw misuse('bad_method', `the action "${args[0]}" in ${run.name} does not name its actor: pass this first, as in act(this, name, ...)`)
  }
  return use(false, args)
}

const isSchema = (option: ActOption): option is Schema => !!(option as Partial<Schema> | undefined)?.['~standard']

function begin(bound: boolean, args: unknown[], input?: unknown): Promise<unknown> {
  const [name, code, ...options] = args as [string, (key: string) => unknown, ...ActOption[]]
  const run = running('act')
  text('the name of an action', name)
  if (typeof code !== 'function') throw new TypeError(`the action "${name}" needs a function: write act(this, name, key => ...)`)
  warnOfKeyParameter(name, code, 0)
  const [limits, policies] = [options.filter(o => o instanceof Limit).map(l => l.members), options.filter(o => o instanceof Backoff)]
  const schemas = options.filter(isSchema)
  const declared = declaredOfAction(run, name, options.filter(o => o instanceof Declaration))
  const undos = options.filter(o => o && o !== transaction && o !== ofTool && !(o instanceof Limit || o instanceof Backoff || o instanceof Declaration || isSchema(o))) as Undo[]
  if (undos.length > 1 || policies.length > 1 || schemas.length > 1) throw new TypeError(`the action "${name}" can have one undo(...), one backoff(...), and limits, and one schema`)
  if (policies[0] || limits.length > 1 || limits.some(l => l['cost'] || l['rate_each'])) run.link.need('retries')
  const policy = policies[0] ? withDefaults(policies[0]) : defaultPolicy
  if (policy?.members['patient'] || policy?.members['key_life']) run.link.need('patience')
  const also = limits.length > 1 ? limits.slice(1) : undefined
  const members = { op: 'act', input, transaction: options.includes(transaction) || undefined, tool: options.includes(ofTool) || undefined, undo: undoOf(run, undos[0], bound), ...declared, under: limits[0], also, backoff: policy?.members, stay: (!run.inWorkflow && hasTimer(run)) || undefined }
  const action = new Action(run, name, code, policy, schemas[0])
  return run.track(`the action "${name}"`, action.perform(members), true, action.begun)
}

const racing = new WeakMap<Fn, boolean>()

/**
 * Reports whether the running method races promises, as for a time-out. Such a time would begin again after a rest.
 * This guess from the code is no model to follow. It stays because the release 624c154e has promised it to its programs.
 */
function hasTimer(run: Run): boolean {
  const method = run.type.methods.get(run.message.method)
  if (method && !racing.has(method)) racing.set(method, /\bPromise\.(race|any)\b/.test(String(method)))
  return !!method && racing.get(method)!
}

/** @internal The question that a delegate answers. The end of its run names it by its number. */
export class Delegated implements Question<never> {
  constructor(readonly run: Run, name: string, readonly number: number) {
    parts.set(this, { run, name, id: number })
  }

  get id(): never {
    if (this.run.inWorkflow) throw new PawlError('bad_method', 'a delegate has no id: wait for it with its wait(), or with all or any')
    throw new PawlError('bad_method', 'a delegate starts when the method ends: wait for it with onAll, onAny or onAnswer')
  }

  wait(): Promise<never> {
    return this.run.inWorkflow ? awaitOne(this) : this.id
  }

  close(): Promise<void> {
    return closeOne(this)
  }

  reply(value: unknown): Promise<void> {
    return replyTo(this, value)
  }
}

/** Returns the tail call to a method that takes the answers to some questions. A single answer comes without its name. */
function continuation(run: Run, method: Fn, questions: object[], named: boolean): Fields {
  const tail = targetOf(method)
  const schemas = questions.flatMap(q => parts.get(q) ?? []).filter(part => part.validator)
  const declared = run.link.types.get(tail.to[0])?.of.input?.[tail.method]
  if (declared || schemas.length === 0) return { tail }
  return { tail, labels: handOver(run, tail.method, schemas.map(({ name, validator }) => [named ? name : '', validator!])) }
}

/** @internal Ends the method with a wait for all or any of some questions and delegates. */
export function waitFor(what: string, member: 'all' | 'any', questions: Iterable<Question<unknown>>, method: Fn): unknown {
  const run = running(what)
  run.link.need('offers')
  const all = [...questions]
  const listed = all.map(q => {
    if (q instanceof Delegated && q.run !== run) throw new PawlError('tail_misuse', `${what} has a delegate of another attempt`)
    if (q instanceof Delegated) return q.number
    if (!q?.id) throw new TypeError(`${what} needs the results of delegate(...) and of await ask(...)`)
    return q.id
  })
  return run.tail({ ...continuation(run, method, all, true), [member]: listed })
}

/**
 * Asks a person or another system. The subject is shown with the question. An answer that does not fit the schema, or
 * else the example, is refused, and the question stays open. The method gets the answer as the schema parses it.
 *
 * For `onAnswer`, also declare the schema as the `static input` of the next method, so that it outlasts the process.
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

/** Ends this method, and begins another with the answer. The actor is free meanwhile: `return onAnswer(question, this.decided)`. */
export function onAnswer<T, O>(question: Question<T>, method: (answer: Answer<T>) => O): Awaited<O> {
  if (question instanceof Delegated) return waitFor('onAnswer', 'any', [question], method) as Awaited<O>
  if (!question?.id) throw new TypeError('onAnswer needs a question: write onAnswer(await ask(...), this.method)')
  const run = running('onAnswer')
  return run.tail({ ...continuation(run, method, [question], false), inv: question.id }) as Awaited<O>
}

/** Answers a question: by its id, or by its actor and name. The first answer counts. */
export function answer(id: string, value: unknown): Promise<void>
export function answer(actor: object, name: string, value: unknown): Promise<void>
export async function answer(of: string | object, ...rest: unknown[]): Promise<void> {
  const { run, action } = context.getStore() ?? {}
  if (run && !action) throw misuse('bad_method', 'an answer counts at once, whatever becomes of the method: give it inside act')
  const inv = typeof of === 'string' ? text('an id', of) : await link().value({ op: 'find', to: actorOf(of), name: text('the name of a question', rest.shift() as string) }, run)
  await link().value({ op: 'answer', inv, value: present('the answer', rest[0]) }, run)
}
