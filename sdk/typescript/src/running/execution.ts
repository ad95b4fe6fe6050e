// Executes a run: activates the actor, calls the method, and sends its end.

import type { Backoff } from './backoff.js'
import { context, hooked } from './context.js'
import { Copies } from './copies.js'
import { data, received } from '../values/data.js'
import { errorOf, Failure, outcomeUnknown, PawlError, Retry } from '../wire/errors.js'
import { Guard } from './guard.js'
import type { Limit } from './limit.js'
import { problemOf } from '../values/problem.js'
import { Run, TailCall, type Host, type Signature, type Work } from './run.js'
import { at } from './place.js'
import type { State } from './state.js'
import { restored } from '../wire/marks.js'
import type { Fields, Fn, Message } from '../wire/messages.js'

/** An actor in memory. */
export interface Instance {
  state?: State // undefined until it has been activated
  guard?: Guard // of the state
  recorded: Fields // the state for another try, if activate has failed
}

interface Validated {
  value?: unknown
  issues?: { message: string; path?: (PropertyKey | { key: PropertyKey })[] }[]
}

/** A class that this process hosts. */
export interface Hosted extends Signature {
  readonly of: {
    input?: Record<string, { readonly '~standard': { readonly validate: (value: unknown) => unknown } }>
    limits?: Record<string, Limit>
    retried?: Record<string, Backoff>
  }
  /** For the hello. */
  readonly description: Fields
  make(id: string): State
}

export class Execution extends Run {
  declare readonly type: Hosted
  declare guard?: Guard
  #state?: State

  constructor(link: Host, type: Hosted, readonly instance: Instance, message: Message) {
    super(link, type, message)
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
    const named = m.name === undefined ? undefined : { name: m.name }
    if (m.answers) return Promise.all(m.answers.map(one => this.#result(restored(one)))).then(results => this.#invoke(results))
    if (m.error) return this.#invoke({ ...named, error: errorOf(m.error) })
    return this.#checked(m.input, value => this.#invoke(m.answer ? { ...named, value } : value))
  }

  /** Returns one of many answers. One that does not fit must not hide the others. */
  async #result({ name, value, error }: Message): Promise<Fields> {
    if (error) return { name, error: errorOf(error) }
    try {
      return (await this.#checked(value, valid => ({ name, value: valid }))) as Fields
    } catch (e) {
      if (e instanceof PawlError) return { name, error: e }
      throw e
    }
  }

  /** Passes an input on, after the validator of the method if it has one. */
  #checked(input: unknown, use: (value: unknown) => unknown): unknown {
    const schema = this.type.of.input?.[this.message.method]?.['~standard']
    received('input', input)
    if (!schema) return use(input)
    return Promise.resolve(schema.validate(input) as Validated).then(({ value, issues }) => {
      if (!issues) return use(value)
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
      if (this.tails?.some(tail => tail !== value)) {
        throw new PawlError('tail_misuse', `${this.name} makes a tail call and does not return it: write return tail(...) or return onAnswer(...)`)
      }
      if (this.mistake) throw this.mistake
      for (const work of this.open ?? []) if (!work.awaited || work.what.startsWith('the action ')) throw this.#leftOpen(work)
      for (const { what, done } of this.open ?? []) {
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
    if (changed) throw this.readOnly(`change the field ${changed}`)
    this.link.send(m)
  }

  #fail(e: unknown): void {
    if (!this.link.counts(this)) return
    this.#state?.rollBack()
    const selected = !outcomeUnknown(e) && this.type.of.retried?.[this.message.method]?.selects?.(e) // an action in doubt has had its own tries
    const again = e instanceof Retry ? { retry: true, after: e.after } : selected && { retry: true }
    if (!again && !this.over && !(e instanceof Failure) && !this.link.where) console.error(`pawl: ${this.name} has thrown, in invocation ${this.message.inv}:`, e)
    this.link.send({ op: 'end', run: this.message.run, error: problemOf(e), where: this.link.where?.(e), ...again })
    this.link.ended(this)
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
}
