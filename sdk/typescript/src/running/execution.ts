// One attempt of a method.

import type { Type } from '../calls/actor.js'
import { context, hooked } from './context.js'
import { Copies } from './copies.js'
import { data, received } from '../values/data.js'
import { errorOf, Failure, PawlError, problemOf, Retry } from '../wire/errors.js'
import { Guard } from './guard.js'
import type { Link } from '../calls/link.js'
import { at } from './place.js'
import type { State } from './state.js'
import type { Fields, Fn, Message } from '../wire/messages.js'

/** An actor in memory. */
export interface Instance {
  state?: State // undefined until it has been activated
  guard?: Guard // of the state
  recorded: Fields // the state for another try, if activate has failed
}

/** The result of `tail`, which a method must return. */
export class TailCall {
  constructor(readonly members: Fields) {}
}

/** A promise that knows whether any code has awaited it. */
class Watched<T> extends Promise<T> {
  static override [Symbol.species] = Promise
  awaited?: () => void

  override then<A, B>(ok?: ((v: T) => A | PromiseLike<A>) | null, failed?: ((e: unknown) => B | PromiseLike<B>) | null): Promise<A | B> {
    this.awaited?.()
    return super.then(ok, failed)
  }
}

/** A request or an action that a method has begun. */
interface Work {
  what: string
  begun: Error // for its stack
  done: Promise<unknown> // never rejects
  awaited?: boolean
  settled?: boolean
}

interface Validated {
  value?: unknown
  issues?: { message: string; path?: (PropertyKey | { key: PropertyKey })[] }[]
}

export class Run {
  readonly requests: number[] = []
  over = false // it has ended, or no longer counts
  ended = false
  actor?: Fields
  guard?: Guard
  mistake?: PawlError // it fails the method, even if that catches it
  #state?: State
  #tails?: TailCall[]
  #abort?: AbortController
  #open?: Set<Work>

  constructor(readonly link: Link, readonly type: Type, readonly instance: Instance, readonly message: Message) {}

  get name(): string {
    return `${this.type.name}.${this.message.method}`
  }

  /** Runs the method, and sends its end. */
  begin(): void {
    try {
      const result = context.run({ run: this, labels: this.message.labels }, () => this.#activate())
      if (typeof (result as PromiseLike<unknown> | undefined)?.then !== 'function') return this.#end(result)
      Promise.resolve(result).then(value => this.#end(value), e => this.#fail(e))
    } catch (e) {
      this.#fail(e)
    }
  }

  #activate(): unknown {
    const { instance, message: m } = this
    const state = instance.state ?? this.type.make(m.to[1])
    if (instance.state) (this.guard = instance.guard)?.enter()
    if (m.state || !instance.state) state.load(m.state ?? instance.recorded)
    if (!instance.state && m.obj) (this.guard = instance.guard = new Guard(state)).enter()
    this.#state = state
    this.actor = state.object
    const activate = !instance.state && m.obj && (this.actor['activate'] as Fn | undefined)
    instance.state = state
    if (!activate) return this.#validate()
    return (async () => activate.call(this.actor))().then(
      () => this.#validate(),
      e => {
        instance.state = undefined
        throw e
      },
    )
  }

  #validate(): unknown {
    const m = this.message
    if (m.error) return this.#invoke({ error: errorOf(m.error) })
    const invoke = (value: unknown) => this.#invoke(m.answer ? { value } : value)
    const schema = this.type.of.input?.[m.method]?.['~standard']
    received('input', m.input)
    if (!schema) return invoke(m.input)
    return Promise.resolve(schema.validate(m.input) as Validated).then(({ value, issues }) => {
      if (!issues) return invoke(value)
      const list = issues.map(i => `${['input', ...(i.path ?? [])].map(p => String(typeof p === 'object' ? p.key : p)).join('.')}: ${i.message}`)
      throw new PawlError('bad_payload', list.join('; '))
    })
  }

  #invoke(input: unknown): unknown {
    const m = this.message
    const method = this.type.methods.get(m.method)
    if (!method) throw new PawlError('no_method', `${this.type.name} has no method ${m.method}`)
    return hooked('method', m.to, m.method, () => method.call(this.actor, input))
  }

  #end(value: unknown): void {
    if (!this.link.counts(this)) return
    try {
      if (this.#tails?.some(tail => tail !== value)) {
        throw new PawlError('tail_misuse', `${this.name} makes a tail call and does not return it: write return tail(...) or return onAnswer(...)`)
      }
      if (this.mistake) throw this.mistake
      for (const work of this.#open ?? []) if (!work.awaited || work.what.startsWith('the action ')) throw this.#leftOpen(work)
      for (const { what, done } of this.#open ?? []) {
        // The code that awaits a request is a part of the method. A wait for an answer may be given up.
        if (what !== 'await' && what !== 'attach') return void done.then(() => setImmediate(() => this.#end(value)))
      }
      Copies.check(this)
      const run = this.message.run
      this.#commit(value instanceof TailCall ? { op: 'end', run, ...value.members } : { op: 'end', run, value: data('the result', value) })
      this.link.ended(this)
    } catch (e) {
      this.#fail(e)
    }
  }

  #leftOpen({ what, begun, awaited }: Work): Error {
    const text = awaited
      ? `ends while ${what} is open${at(begun)}: await all of its work, with for...of, Promise.all or Promise.allSettled instead of forEach`
      : `does not await ${what}: add await, or use tell for a call that nobody waits for. An async callback of forEach is not awaited${at(begun)}`
    return new PawlError('bad_method', `${this.name} ${text}`)
  }

  #commit(m: Fields): void {
    if (!this.message.read) return this.#state!.commit(m, changes => this.link.send(m, changes))
    const changed = this.#state!.changed()
    if (changed) throw this.#readOnly(`change the field ${changed}`)
    this.link.send(m)
  }

  #fail(e: unknown): void {
    if (!this.link.counts(this)) return
    this.#state?.rollBack()
    const again = e instanceof Retry && { retry: true, after: e.after }
    if (!again && !this.over && !(e instanceof Failure) && !this.link.where) console.error(`pawl: ${this.name} has thrown, in invocation ${this.message.inv}:`, e)
    this.link.send({ op: 'end', run: this.message.run, error: problemOf(e), where: this.link.where?.(e), ...again })
    this.link.ended(this)
  }

  #readOnly(deed: string): Error {
    return new PawlError('read_only', `${this.name} is read-only, and cannot ${deed}: remove it from readOnly`)
  }

  /** Sends the changes so far: a call is about to come back to the actor. */
  flush(): void {
    const m = { op: 'changes', run: this.message.run }
    try {
      this.#commit(m)
    } catch (e) {
      this.#state!.rollBack()
      this.link.send({ ...m, error: problemOf(e) })
    }
  }

  signal(): AbortSignal {
    return (this.#abort ??= new AbortController()).signal
  }

  cancel(reason: Error): void {
    this.over = true
    ;(this.#abort ??= new AbortController()).abort(reason)
  }

  tail(members: Fields): TailCall {
    const tail = new TailCall({ ...members, where: this.link.where?.(), labels: this.link.labels() })
    ;(this.#tails ??= []).push(tail)
    return tail
  }

  /** Sends something that is recorded with the outcome. */
  effect(m: Fields): void {
    if (this.message.read) throw this.#readOnly(String(m['op']))
    this.link.send({ ...m, run: this.message.run, where: this.link.where?.(), labels: this.link.labels() })
  }

  /** Sends a request that the method must await. */
  request(m: Fields): Promise<unknown> {
    return this.track(String(m['op']), this.link.value(m, this))
  }

  /** Returns a promise that fails the method unless it is awaited, for an action to its end. After the end of the method it never settles. */
  track<T>(what: string, promise: Promise<T>): Promise<T> {
    const work: Work = { what, begun: new Error(), done: promise.catch(() => {}) }
    const open = (this.#open ??= new Set()).add(work)
    const advance = (step: 'awaited' | 'settled') => {
      work[step] = true
      if (work.awaited && work.settled) open.delete(work)
      this.guard?.turn()
    }
    const watched = new Watched<T>((resolve, reject) => {
      const settle = <V>(pass: (v: V) => void) => (v: V) => {
        advance('settled')
        if (!this.ended) pass(v)
      }
      promise.then(settle(resolve), settle(reject))
    })
    watched.catch(() => {}) // the method reports the missing await; the process must not end
    watched.awaited = () => advance('awaited')
    return watched
  }
}
