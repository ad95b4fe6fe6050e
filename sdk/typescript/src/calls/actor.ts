import { call } from './calls.js'
import { context } from '../running/context.js'
import { data } from '../values/data.js'
import { PawlError } from '../wire/errors.js'
import { limitsOf, type Limit } from '../running/limit.js'
import { nameOf } from './names.js'
import { State } from '../running/state.js'
import { seconds, text, type Duration, type Fields, type Fn, type Target } from '../wire/messages.js'

type Hidden = 'activate' | 'deactivate' | 'then' | `_${string}`

/** An actor as others see it: each method returns a promise. */
export type Ref<A> = {
  readonly [M in keyof A as M extends Hidden ? never : A[M] extends Fn ? M : never]: A[M] extends (...input: infer I) => infer O
    ? I extends [unknown?]
      ? (...input: I) => Promise<Awaited<O>>
      : 'a method of an actor has at most one parameter'
    : never
}

/** A validator of Zod, Valibot, ArkType or another library that follows Standard Schema. */
interface Schema {
  readonly '~standard': { readonly validate: (value: unknown) => unknown }
}

/** A class of actors, with the static members that it may declare. */
export interface ActorClass {
  new (): Actor
  /** The name of the type. Default: that of the class. A minified program must declare it. */
  type?: string
  /** Methods that only read. They run at once on recorded state, beside the others. */
  readOnly?: readonly string[]
  /** Fields by whose values `find` and `count` look actors up. */
  indexes?: readonly string[]
  /** Limits, by method. */
  limits?: Record<string, Limit>
  /** The former names of fields and methods, by their present ones. */
  was?: Record<string, string>
  /** Validators of input, by method. */
  input?: Record<string, Schema>
  /** How long an unused actor stays in memory. Default: 5 minutes. */
  idle?: Duration
  /** Parks an invocation that has undos after an unexpected exception, and holds them. By default they are sent. */
  parkOnPanic?: boolean
}

let nextId = ''

/**
 * The base of actors. Fields are durable state, and `#private` ones are memory. Methods run one at
 * a time. The optional methods `activate` and `deactivate` run when it enters and leaves memory.
 */
export abstract class Actor {
  declare readonly id: string

  constructor() {
    Object.defineProperty(this, 'id', { value: nextId })
  }

  /** Refers to the actor with this id, wherever it runs. It needs no creation. */
  static ref<A extends Actor>(this: abstract new () => A, id: string): Ref<A> {
    return refer(this, id)
  }
}

/** Refers to the actor itself, for linters that reject `later('1h', this.expire)`. */
export const self = <A extends Actor>(actor: A): Ref<A> => refer(actor.constructor, actor.id)

const target = Symbol('target')

const methods: ProxyHandler<{ to: Target['to'] }> = {
  get({ to }, method) {
    if (method === target) return to
    if (typeof method === 'symbol' || method === 'then' || method === 'toJSON') return undefined
    const remote = (input?: unknown) => call({ op: 'call', to, method, input: data('input', input) })
    remote[target] = { to, method }
    return remote
  },
}

class Reference {
  constructor(readonly to: Target['to']) {}
}

/** @internal Returns a reference to an actor of a class. */
export const refer = <A>(c: Function, id: string): Ref<A> => new Proxy(new Reference([nameOf(c), text('the id of an actor', id)]), methods) as Ref<A>

/** @internal Returns the name of an actor that is given as a reference, or as `this`. */
export function actorOf(actor: object): Target['to'] {
  const to = ((actor instanceof Actor ? self(actor) : actor) as { [target]?: Target['to'] })[target]
  if (!Array.isArray(to)) throw new TypeError('an actor is needed here: write this, or Type.ref(id)')
  return to
}

/** @internal Returns the members of a message for a method of a reference, or of the running actor. */
export function targetOf(method: Fn, input?: unknown): Target & { input: unknown } {
  input = data('input', input)
  const remote = (method as { [target]?: Target } | undefined)?.[target]
  if (remote && typeof method === 'function') return { ...remote, input }
  const run = context.getStore()?.run
  for (const [name, own] of run?.type.methods ?? []) if (own === method) return { to: run!.message.to, method: name, input }
  throw new PawlError('bad_method', 'a method of an actor is needed here, and then its input: write (Type.ref(id).method, input) or (this.method, input), without calling it. For any other function there is act')
}

/** @internal A class that this process hosts. The constructor throws if the class has a mistake. */
export class Type {
  readonly name: string
  readonly methods = new Map<string, Fn>()
  readonly description: Fields // for the hello
  readonly #blank?: State

  constructor(readonly of: ActorClass) {
    if (!(of?.prototype instanceof Actor)) throw new TypeError(`${of?.name ?? of} is not a class that extends Actor`)
    this.name = text('the name of an actor type', nameOf(of))
    for (let p = of.prototype; p !== Actor.prototype; p = Object.getPrototypeOf(p)) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(p))) {
        if (typeof value !== 'function' || /^(_.*|constructor|activate|deactivate)$/.test(name) || this.methods.has(name)) continue
        if (value.length > 1) throw new TypeError(`${this.name}.${name} has ${value.length} parameters: take one object, or name a helper #${name}`)
        this.methods.set(name, value)
      }
    }
    for (const name of [...(of.readOnly ?? []), ...Object.keys(of.input ?? {})]) {
      if (!this.methods.has(name)) throw new TypeError(`readOnly or input of ${this.name} names ${name}, which is none of its methods`)
    }
    this.#blank = this.make('blank')
    this.description = {
      methods: [...this.methods.keys()],
      readonly: of.readOnly,
      limits: of.limits && limitsOf(of.limits),
      fields: Object.getOwnPropertyNames(this.#blank.object).filter(name => name !== 'id'),
      indexes: of.indexes,
      was: of.was,
      idle: of.idle && seconds(of.idle),
      park_on_panic: of.parkOnPanic,
    }
  }

  make(id: string): State {
    nextId = id
    return new State(this.name, new this.of() as unknown as Fields, this.#blank)
  }
}
