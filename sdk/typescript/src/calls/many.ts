// Answers that come early, and waits for many.

import { context, maybeRunning, running } from '../running/context.js'
import { present } from '../values/data.js'
import { moment, seconds, text, workflowMethod, type Fields, type Fn, type Target } from '../wire/messages.js'
import { actorOf, targetOf } from './actor.js'
import { undoOf, type Args, type Method, type StartOptions, type Undo } from './calls.js'
import { declaredOf, type Declaration } from './declaration.js'
import { Delegated, waitFor } from './flow.js'
import { link } from './process.js'
import type { Question, Result } from './question.js'
import { request } from './request.js'

/** The options of `offer`. */
export interface OfferOptions<I = unknown> {
  key?: string
  /** Starts the run of a workflow with this input in the same commit, unless there is a run. For no input, write `orStart: undefined`. */
  orStart?: I
  /** Throws `not_found` if the run has ended, unless it has received an offer with this name and key. It is for clients only. */
  unlessEnded?: boolean
  /** With `orStart`: starts the next run with this id if the present run has ended, or ends without receiving the offer. */
  nextRun?: boolean
  /** In a workflow: says what a redo does with the offer. */
  declared?: Declaration
}

/** @internal */
export function startOf(run: object, input: unknown): Target {
  const start = typeof run === 'function' ? targetOf(run as Fn, input) : undefined
  if (start?.method !== workflowMethod) throw new TypeError('orStart needs the run of a workflow: write offer(workflow.ref(id), name, value, { orStart: input })')
  return start
}

/**
 * Sends an event, which Pawl stores until a question receives it. That suits a webhook, which may come early, or twice.
 *
 * The offers to one actor and name are used in order, each once, by the oldest question that a step waits for. Of those
 * with one key the first counts. Offers and keys last 7 days, or while their run is open. In a method, an offer is sent with the outcome.
 * An offer to a workflow lasts while the run is open. If the run ends without receiving it, operators get a report.
 */
export function offer<A extends object>(actor: A, name: string, value: unknown, options: OfferOptions<A extends Fn ? Parameters<A>[0] : never> = {}): Promise<void> {
  const [m, run] = [offerOf(actor, name, value, options), maybeRunning('offer')]
  ;(run?.link ?? link()).need(options.nextRun ? 'replies' : 'orStart' in options || options.unlessEnded ? 'events' : 'offers')
  return run ? Promise.resolve(run.effect({ ...m, declared: declaredOf(run, options.declared) })) : request(m, () => {})
}

/** @internal */
export function offerOf(actor: object, name: string, value: unknown, options: OfferOptions): Fields {
  const { key, unlessEnded, nextRun } = options
  const start = 'orStart' in options ? startOf(actor, options.orStart) : undefined
  if (nextRun && !start) throw new TypeError('nextRun needs the input of that run: write { orStart: input, nextRun: true }')
  return {
    op: 'offer', ...start, to: actorOf(actor), name: text('the name of an offer', name), value: present('the offer', value),
    key: key === undefined ? key : text('a key', key), unless_ended: unlessEnded || undefined, next_run: nextRun || undefined,
  }
}

export interface DelegateOptions extends Omit<StartOptions, 'key'> {
  /** Takes back a success for which the step no longer waits, as after `onAny`, or when the invocation ends with an error. */
  undo?: Undo
  /** Says whether the delegate runs again when its workflow goes back. */
  declared?: Declaration
}

/**
 * Makes a tell whose outcome answers the question that it returns. It needs no await.
 *
 * It starts after the success of this method, which must end with `onAll`, `onAny` or `onAnswer` for all its delegates.
 * In a workflow it starts at the next wait of any kind. An error of a delegate is its answer. A step has at most 10,000 delegates.
 */
export function delegate<I extends unknown[], O>(name: string, method: Method<I, O>, ...input: Args<I, [options?: DelegateOptions]>): Question<Awaited<O>>
export function delegate(name: string, method: Fn, input?: unknown, { after, within, undo, declared }: DelegateOptions = {}): Question<unknown> {
  const run = running('delegate')
  run.link.need('offers')
  if (undo) run.link.need('delegate_undo')
  const deadline = within === undefined ? undefined : Math.max(seconds(within), 1e-6) // 0 is no deadline
  run.effect({ op: 'delegate', name: text('the name of a delegate', name), ...targetOf(method, input), ...moment(after), within: deadline, undo: undoOf(run, undo), declared: declaredOf(run, declared), clean_up: context.getStore()?.cleansUp })
  return new Delegated(run, name, run.delegates++)
}

/**
 * Ends this method, and begins another with all answers, in the given order: `return onAll(bills, this.billed)`.
 *
 * Meanwhile the actor is free, and the invocation is on disk. After a cancel, the method runs when the delegates have
 * ended; those that had not finished have the error `canceled`.
 */
export function onAll<T, O>(questions: Iterable<Question<T>>, method: (results: Result<T>[]) => O): Awaited<O> {
  return waitFor('onAll', 'all', questions, method) as Awaited<O>
}

/**
 * Ends this method, and begins another with the first answer, which may be an error. The other questions are withdrawn,
 * and the other delegates are cancelled. A delegate that succeeds all the same is taken back by its undo, or else
 * reported to operators.
 */
export function onAny<T, O>(questions: Iterable<Question<T>>, method: (result: Result<T>) => O): Awaited<O> {
  return waitFor('onAny', 'any', questions, method) as Awaited<O>
}
