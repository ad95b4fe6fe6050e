import { call } from './request.js'
import { context } from '../running/context.js'
import type { Log } from '../running/log.js'
import type { Index } from '../values/indexes.js'
import { data } from '../values/data.js'
import { FormerNames } from '../values/former.js'
import type { Schema } from '../values/shape.js'
import { misuse } from '../running/misuse.js'
import type { Backoff } from '../running/backoff.js'
import type { Limit } from '../running/limit.js'
import { nameOf } from './names.js'
import { text, workflowMethod, type Duration, type Fields, type Fn, type Target } from '../wire/messages.js'

type Hidden = 'activate' | 'deactivate' | 'then' | `_${string}`

declare const entry: unique symbol

/** A `log` field as seen through an actor reference, such as `Chat.ref(id).messages`. Pass it to `follow`. */
export interface LogRef<V> {
  readonly [entry]: V
}

/** A typed reference to an actor, from `Type.ref(id)`. It has the actor's methods, each returning a promise, and its logs, for `follow`. */
export type Ref<A> = {
  readonly [M in keyof A as M extends Hidden ? never : A[M] extends Fn | Log<any> ? M : never]: A[M] extends Log<infer V> ? LogRef<V> : A[M] extends (...input: infer I) => infer O
    ? I extends [unknown?]
      ? (...input: I) => Promise<Awaited<O>>
      : 'a method of an actor has at most one parameter'
    : never
}

/** A class that extends `Actor`. Its options are optional static fields, such as `static readOnly = ['show']`. */
export interface ActorClass {
  new (): Actor
  /** The name under which Pawl stores these actors. Default: the name of the class. Set it if you rename the class or minify your code. */
  type?: string
  /** The names of the methods that only read. They run at once on the stored state, without waiting for other methods, and fail if they write. */
  readOnly?: readonly string[]
  /** The names of the fields that you want to search with `find` and `count`. For several fields or a condition, list an `Index`. */
  indexes?: readonly (string | Index)[]
  /** A concurrency or rate limit for each method name: `{ send: limit('mail', { atOnce: 10 }) }`. */
  limits?: Record<string, Limit>
  /**
   * A retry policy for each method name: `{ send: backoff({ attempts: 5 }) }`. It governs retries of the whole method; its actions have
   * their own.
   */
  retried?: Record<string, Backoff>
  /**
   * Declares renamed fields and methods as `{ newName: 'oldName' }`, so that stored data and queued calls still work. For a field inside a
   * value, use a path: `{ 'account.amount': 'cents' }`.
   */
  was?: Record<string, string>
  /**
   * Declares the fields that the code lacks on purpose, as in `['note', 'money.coupon', 'deposit.source']`: a durable field, a field inside
   * its value, or a field of a method's input. If a value has any other field that this release has dropped or renamed, Pawl does not run
   * the class on it: the request goes to another release, or waits.
   */
  removed?: readonly string[]
  /** A schema (Zod or another Standard Schema) for each method name. The method gets the parsed input; an invalid input fails with `bad_payload`. */
  input?: Record<string, Schema>
  /** How long an unused actor stays in memory. Default: 5 minutes. */
  idle?: Duration
  /** Promises that the methods have side effects only inside actions. A call then needs one commit instead of two, so it is faster. */
  actionsOnly?: boolean
  /**
   * For each version of the state, from 2, a function that converts stored state from the version before:
   * `{ 2: ({ dollars }: { dollars: number }) => ({ cents: 100 * dollars }) }`. The fields that it reads are replaced by those that it
   * returns, and all others stay. It runs when an actor with older state is loaded, perhaps many times, so it must depend only on its
   * argument. Code never runs on state of a newer version.
   */
  conversions?: Record<number, (old: any) => object>
  /** The version of the state. Declare it when you delete the last conversion. */
  stateVersion?: number
}

let nextId = ''

/**
 * The base class of actors. An actor is an object with an id, whose fields survive crashes and whose methods run one at a time.
 *
 * ```ts
 * class Counter extends Actor {
 *   count = 0
 *   add(n: number) { return this.count += n }
 * }
 * await serve(Counter)
 * await Counter.ref('visits').add(1)
 * ```
 *
 * Pawl stores the fields when a method succeeds, and discards the changes if it throws. So fields must hold data. Keep clients and caches
 * in `#private` fields, which are only in memory. A method takes at most one parameter. If a crash interrupts it, it runs again, so put its
 * side effects in `act`.
 *
 * The optional methods `activate` and `deactivate` run when the actor enters and leaves memory.
 */
export abstract class Actor {
  /** The id that was passed to `ref`. */
  declare readonly id: string

  constructor() {
    Object.defineProperty(this, 'id', { value: nextId })
  }

  /**
   * Returns a reference through which any process can call the actor with this id. You never create an actor: it starts with its initial
   * fields on first use.
   */
  static ref<A extends Actor>(this: abstract new () => A, id: string): Ref<A> {
    return refer(this, id)
  }
}

/** @internal Returns a new object of a class. */
export function construct(of: ActorClass, id: string): Actor {
  nextId = id
  return new of()
}

/**
 * Returns a reference to the running actor: `later('1h', self(this).expire)`. Use it if your linter rejects the unbound method in
 * `later('1h', this.expire)`.
 */
export const self = <A extends Actor>(actor: A): Ref<A> => refer(actor.constructor, actor.id, actor)

const target = Symbol('target')
const owner = Symbol('owner')
const origin = Symbol('origin')

/** @internal Returns the function that calls a method, and that stands for it where Pawl takes one. */
export function methodOf(to: Target['to'], method: string, of?: Function, object?: Actor): Fn {
  const remote = (input?: unknown) => call({ op: 'call', to, method, input: data('input', input) })
  remote[target] = { to, method }
  remote[owner] = of
  remote[origin] = object
  return remote
}

const methods: ProxyHandler<Reference> = {
  get({ to, of, object }, method) {
    if (method === target) return to
    if (typeof method === 'symbol' || method === 'then' || method === 'toJSON') return undefined
    return methodOf(to, method, of, object)
  },
}

class Reference {
  constructor(readonly to: Target['to'], readonly of: Function, readonly object?: Actor) {}
}

/** @internal Returns a reference to an actor of a class. */
export const refer = <A>(c: Function, id: string, object?: Actor): Ref<A> => new Proxy(new Reference([nameOf(c), text('the id of an actor', id)], c, object), methods) as unknown as Ref<A>

/** @internal Returns the name of an actor that is given as a reference, as the run of a workflow, or as `this`. */
export function actorOf(actor: object): Target['to'] {
  const to = ((actor instanceof Actor ? self(actor) : actor) as { [target]?: Target['to'] | Target })[target]
  if (Array.isArray(to)) return to
  if (to?.method !== workflowMethod) throw new TypeError('an actor is needed here: write this, or Type.ref(id), or for a run workflow.ref(id)')
  return to.to
}

/** @internal Returns the fields of a message for a method of a reference, or of the running actor. */
export function targetOf(method: Fn, input?: unknown): Target & { input: unknown } {
  input = data('input', input)
  const remote = (method as { [target]?: Target } | undefined)?.[target]
  if (remote && typeof method === 'function') return { ...remote, input }
  const run = context.getStore()?.run
  for (const [name, own] of run?.type.methods ?? []) if (own === method) return { to: run!.message.to, method: name, input }
  throw misuse('bad_method', 'a method of an actor is needed here, and then its input: write (Type.ref(id).method, input), (this.method, input) or (workflow.ref(id), input), without calling it. To run an ordinary function, use act or actOn')
}

/** @internal Returns the object whose own method this is: for `self(this).method` that one, and for `this.method` the given one. */
export function objectOf(method: Fn, running: object | undefined): object | undefined {
  const remote = method as { [target]?: Target; [origin]?: Actor }
  return remote[target] ? remote[origin] : running
}

/** @internal Returns the fields of a message for a log of a reference, or for that of a run. */
export function logOf(log: object, what = 'follow'): { to: Target['to']; map?: string; names?: FormerNames } {
  const { [target]: named, [owner]: of } = (log ?? {}) as { [target]?: Target; [owner]?: ActorClass }
  if (named?.method === workflowMethod) return { to: named.to }
  if (typeof log !== 'function' || !named || !of || named.method in of.prototype) throw new TypeError(`${what} needs a log of a reference: write ${what}(Type.ref(id).field) or ${what}(workflow.ref(id))`)
  return { to: named.to, map: of.was?.[named.method] ?? named.method, names: FormerNames.of(named.method, of.was, of.prototype as unknown as Fields) }
}
