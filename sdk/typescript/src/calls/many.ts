// Events that may come early, and children.

import { context, maybeRunning, runningWorkflow } from '../running/context.js'
import { present } from '../values/data.js'
import { moment, seconds, text, workflowMethod, type Fields, type Fn, type Target } from '../wire/messages.js'
import { actorOf, targetOf } from './actor.js'
import { undoOf, type Args, type Method, type StartOptions, type Undo } from './calls.js'
import { declaredOf, type Declaration } from './declaration.js'
import { Delegated } from './flow.js'
import type { Question } from './question.js'
import { request } from './request.js'

/** The options of `offer`. */
export interface OfferOptions<I = unknown> {
  /** An idempotency key, such as the id of a webhook delivery. Of several events with the same name and key, only the first is delivered. */
  key?: string
  /**
   * Starts the workflow with this input if no run with this id exists, atomically with the event (signal-with-start). If the workflow takes
   * no input, write `orStart: undefined`.
   */
  orStart?: I
  /** Throws `not_found` if the run has already ended, unless it received an event with this name and key. Only clients can use this option. */
  unlessEnded?: boolean
  /** Needs `orStart`. If the current run has ended, or ends without receiving the event, Pawl starts a new run with the same id for the event. */
  nextRun?: boolean
  /** In a workflow: `keepStep` or `repeatStep`, which says whether a redo sends the event again. */
  declared?: Declaration
}

/** @internal */
export function startOf(run: object, input: unknown): Target {
  const start = typeof run === 'function' ? targetOf(run as Fn, input) : undefined
  if (start?.method !== workflowMethod) throw new TypeError('orStart needs the run of a workflow: write offer(workflow.ref(id), name, value, { orStart: input })')
  return start
}

/**
 * Sends an event (signal) to a workflow run or an actor, which gets it with `receive` or `ask`. Pawl buffers the event until then, so it
 * may arrive early. With a `key` it may also arrive twice, as webhooks do:
 *
 * ```ts
 * await offer(order.ref(id), 'paid', payment, { key: delivery.id })
 * ```
 *
 * Events with the same name are delivered in order, each once, to the oldest active wait. Pawl keeps events and their keys for 7 days, or
 * for as long as their run is open. If the run ends without receiving an event, Pawl lists that in `pawl problems`.
 *
 * In a method, the event is sent only if the method succeeds.
 */
export function offer<A extends object>(actor: A, name: string, value: unknown, options: OfferOptions<A extends Fn ? Parameters<A>[0] : never> = {}): Promise<void> {
  const [m, run] = [offerOf(actor, name, value, options), maybeRunning('offer')]
  return run ? Promise.resolve(run.effect({ ...m, declared: declaredOf(options.declared) })) : request(m, () => {})
}

/** @internal */
export function offerOf(actor: object, name: string, value: unknown, options: OfferOptions): Fields {
  const { key, unlessEnded, nextRun } = options
  const start = 'orStart' in options ? startOf(actor, options.orStart) : undefined
  if (nextRun && !start) throw new TypeError('nextRun needs the input of that run: write { orStart: input, nextRun: true }')
  return {
    op: 'offer', ...start, to: actorOf(actor), name: text('the name of an event', name), value: present('the event', value),
    key: key === undefined ? key : text('a key', key), unless_ended: unlessEnded || undefined, next_run: nextRun || undefined,
  }
}

/** The options of `delegate`. */
export interface DelegateOptions extends Omit<StartOptions, 'key'> {
  /** Compensates for a child that succeeded, if the parent later fails or no longer waits for the child, as after losing an `any`. */
  undo?: Undo
  /** `readStep`, `repeatStep` or `keepStep`, which says whether the child runs again when the parent rewinds past it. */
  declared?: Declaration
}

/**
 * In a workflow: starts a child workflow or method call, and returns a handle for its outcome. Do not await `delegate` itself:
 *
 * ```ts
 * const children = parcels.map(parcel => delegate(parcel.id, ship.ref(parcel.id), parcel))
 * const results = await all(children) // each has a value or an error
 * ```
 *
 * The child starts at the next wait of any kind. One wait can have at most 10,000 children.
 */
export function delegate<I extends unknown[], O>(name: string, method: Method<I, O>, ...input: Args<I, [options?: DelegateOptions]>): Question<Awaited<O>>
export function delegate(name: string, method: Fn, input?: unknown, { after, within, undo, declared }: DelegateOptions = {}): Question<unknown> {
  const run = runningWorkflow('delegate', 'replace the child with a call, or with a tell if you need no result')
  const deadline = within === undefined ? undefined : seconds(within)
  run.effect({ op: 'delegate', name: text('the name of a child', name), ...targetOf(method, input), ...moment(after), within: deadline, undo: undoOf(run, undo), declared: declaredOf(declared), clean_up: context.getStore()?.cleansUp })
  return new Delegated(run, name, run.delegates++)
}
