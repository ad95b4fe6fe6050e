// Executes a run: activates the actor, calls the method, and sends its end.

import { liveExceptions, logException } from './action.js'
import type { Backoff } from './backoff.js'
import { context, hooked } from './context.js'
import type { Conversions } from './conversions.js'
import { Copies } from './copies.js'
import { data, received } from '../values/data.js'
import { errorOf, hasFailureForm, InDoubt, isInDoubt, isSureRefusal, meaningOf, PawlError, Retry } from '../wire/errors.js'
import { interceptGlobals } from './globals.js'
import { Guard } from './guard.js'
import { timerHook } from './idleness.js'
import type { Limit } from './limit.js'
import { parsedOnce, parsedWhole } from './parsing.js'
import { noteFailure } from './placeholder.js'
import { problemOf, withoutValues } from '../values/problem.js'
import { Run, TailCall, type Host, type Signature, type Work } from './run.js'
import { ownLabels, rejectUnparsed } from './schemas.js'
import type { Schema } from '../values/shape.js'
import type { State } from './state.js'
import { checkInput, loadChecked } from './unreadable.js'
import { logLine } from '../wire/logging.js'
import { restored } from '../wire/marks.js'
import { undoMethod, type Fields, type Fn, type Message } from '../wire/messages.js'
import { stepsOf } from '../wire/sources.js'
import { setImmediate } from '../wire/timers.js'

/** An actor in memory. */
export interface Instance {
  readonly actor: string // its type and id
  after?: Promise<void> // the deactivation of the actor's last object, for which the first run waits
  state?: State // undefined until it has been activated
  guard?: Guard // of the state
  recorded: Fields // the state for another attempt, if activate has failed
}

/** A class or a workflow that this process hosts. */
export interface Hosted extends Signature {
  readonly of: {
    input?: Record<string, Schema>
    removed?: readonly string[]
    limits?: Record<string, Limit>
    retried?: Record<string, Backoff>
  }
  /** For the hello. */
  readonly description: Fields
  readonly conversions?: Conversions
  make(id: string): State
}

export class Execution extends Run {
  declare readonly type: Hosted
  declare guard?: Guard
  #state?: State
  #failedInActivate = false

  constructor(link: Host, type: Hosted, readonly instance: Instance, message: Message) {
    super(link, type, message)
    if (!this.replay) return
    timerHook.enable()
    interceptGlobals(this)
  }

  /** Runs the method, and sends its end. */
  begin(): void {
    const { after } = this.instance
    this.instance.after = undefined
    try {
      const result = context.run({ run: this, labels: ownLabels(this.message) }, () => (after ? after.then(() => this.#activate()) : this.#activate()))
      if (typeof (result as PromiseLike<unknown> | undefined)?.then !== 'function') return this.#end(result)
      Promise.resolve(result).then(value => this.#end(value), e => this.#fail(e))
    } catch (e) {
      this.#fail(e)
    }
  }

  #activate(): unknown {
    const { instance, message: m } = this
    const state = instance.state ?? this.type.make(m.to[1])
    if (instance.state) (this.guard = instance.guard)?.enter(this)
    if (m.state || !instance.state) loadChecked(this, state, m.state ?? instance.recorded, this.type.description)
    if (!instance.state && m.obj) (this.guard = instance.guard = new Guard(state)).enter(this)
    this.#state = state
    this.actor = state.object
    const isNew = !instance.state && !!m.obj
    const activate = isNew && (this.actor['activate'] as Fn | undefined)
    instance.state = state
    if (!activate) return isNew && state.hasOwnFirstValue() ? this.#activated() : this.#validate()
    if (this.clock) this.clock.inActivate = true
    return (async () => activate.call(this.actor))().then(
      () => this.#activated(),
      e => {
        instance.state = undefined
        this.#failedInActivate = true
        throw e
      },
    )
  }

  /** Tells the engine which changes are not the method's own, and continues with the method. */
  #activated(): unknown {
    this.clock?.endActivate()
    if (this.link.counts(this)) this.#sendWithChanges({ op: 'activated', run: this.message.run })
    return this.#validate()
  }

  /** Sends a message with the changes, which do not count as recorded. If they are not data, it sends `otherwise` in their place. */
  #sendWithChanges(m: Fields, otherwise?: Fields): void {
    try {
      this.#state!.peek(m, changes => this.link.send(m, changes))
    } catch {
      this.link.send({ ...m, ...otherwise })
    }
  }

  #validate(): unknown {
    const m = this.message
    const named = m.name === undefined ? undefined : { name: m.name }
    if (m.answers) return Promise.all(m.answers.map(one => this.#result(restored(one)))).then(results => this.#invoke(results))
    if (m.error) return this.#invoke({ ...named, error: errorOf(m.error) })
    if (m.deferred) return this.#invoke({ value: undefined })
    return this.#checked(m.input, value => this.#invoke(m.answer ? { ...named, value } : value))
  }

  /** Returns one of many answers. One that does not fit must not hide the others. */
  async #result({ name, value, error }: Message): Promise<Fields> {
    if (error) return { name, error: errorOf(error) }
    try {
      return (await this.#checked(value, valid => ({ name, value: valid }))) as Fields
    } catch (e) {
      if (e instanceof PawlError && e.code === 'bad_payload') return { name, error: e }
      throw e
    }
  }

  /** Passes an input on, after the validator of the method, if there is one. */
  #checked(input: unknown, use: (value: unknown) => unknown): unknown {
    const m = this.message
    const schema = this.type.of.input?.[m.method]
    if (!schema && (m.answer || m.answers)) rejectUnparsed(m)
    received('input', input)
    if (!schema) return use(input)
    const needsEveryMember = m.method === undoMethod || (m.from_newer && !this.inWorkflow)
    if (m.check_input && !needsEveryMember && !m.answer && !m.answers) return checkInput(this, schema).then(() => parsedOnce(this, schema, input)).then(use)
    return (needsEveryMember ? parsedWhole(this, schema, input) : parsedOnce(this, schema, input)).then(use)
  }

  #invoke(input: unknown): unknown {
    const m = this.message
    const method = this.type.methods.get(m.method)
    if (!method) throw new PawlError('no_method', `${this.type.name} has no method ${m.method}`)
    if (this.replay) this.waivers.confirm()
    return hooked('method', m.to, m.method, () => method.call(this.actor, input))
  }

  #end(value: unknown): void {
    if (this.ended || !this.link.counts(this)) return
    try {
      if (this.tails?.some(tail => tail !== value)) {
        throw new PawlError('tail_misuse', `${this.name} makes a tail call and does not return it: write return tail(...)`)
      }
      if (this.inWorkflow) for (const complaint of this.unawaited) this.complain('bad_method', complaint())
      if (this.mistake) throw this.mistake
      for (const work of this.open ?? []) if (!work.awaited) throw this.#notAwaited(work)
      this.reach('returned')
      // The code that awaits an action or a request is a part of the method. A wait for an answer may be given up.
      if (this.#waitsFor(({ what }) => what !== 'await' && what !== 'attach' && what !== 'began', () => this.#end(value))) return
      Copies.check(this)
      if (this.mistake) throw this.mistake
      this.#reportUnread()
      const run = this.message.run
      this.#commit(value instanceof TailCall ? { op: 'end', run, ...value.members } : { op: 'end', run, value: data('the result', value) })
      this.link.ended(this)
    } catch (e) {
      this.#fail(e)
    }
  }

  /** Reports whether some selected work is open. If so, it calls next when that work and the code that awaits it have run. */
  #waitsFor(selects: (work: Work) => boolean, next: () => void): boolean {
    const open = this.open?.size ? [...this.open].filter(work => !work.settled && selects(work)) : []
    if (open.length > 0) void Promise.allSettled(open.map(work => work.promise)).then(() => setImmediate(next))
    return open.length > 0
  }

  #notAwaited({ what, begun }: Work): Error {
    const advice = 'add await, or use tell for a call that nobody waits for. An async callback of forEach is not awaited'
    return new PawlError('bad_method', `${this.name} does not await ${what === 'await' ? 'a wait' : what}: ${advice}${this.places.at(begun)}`)
  }

  #commit(m: Fields): void {
    if (!this.message.read) return this.#state!.commit(m, changes => this.link.send(m, changes))
    const changed = this.#state!.changed()
    if (changed) throw this.readOnly(`change the field ${changed}`)
    this.link.send(m)
  }

  #fail(thrown: unknown): void {
    if (this.ended || !this.link.counts(this)) return
    this.reach('failed')
    if (this.#waitsFor(work => work.action, () => this.#fail(thrown))) return this.interrupt(new PawlError('ended', `${this.name} has failed`))
    const e = meaningOf(thrown)
    const selected = !isInDoubt(e) && this.type.of.retried?.[this.message.method]?.selects?.(e) // an action in doubt has had its own attempts
    const again = e instanceof Retry ? { retry: true, after: e.after } : selected && { retry: true }
    noteFailure(this, e)
    if (!again) this.#reportUnread()
    if (!again && !this.over && !this.message.dry && !this.message.rehearsal && !this.link.where) this.#logBug(e)
    const problem = problemOf(e)
    if (this.message.replays && problem.code === 'bad_payload') problem.message = withoutValues(problem.message)
    const error = { ...problem, steps: stepsOf(thrown) }
    const end = { op: 'end', run: this.message.run, error, where: this.link.where?.(e), ...again, in_activate: this.#failedInActivate || undefined }
    if (this.#state && !this.message.read) this.#sendWithChanges(end, { discarded: true })
    else this.link.send(end)
    this.#state?.rollBack()
    this.link.ended(this)
  }

  #reportUnread(): void {
    if (!this.replay?.losers || this.over) return
    const text = 'an async function that had lost a Promise.race has taken it, and nothing has read the result: use any, whose losers take no event'
    for (const inv of this.replay.losers.takeUnread()) this.effect({ op: 'event', inv, used: true, text })
  }

  #logBug(err: unknown): void {
    if (isSureRefusal(err) || err instanceof InDoubt) return
    const live = liveExceptions.get(err as object)
    if (live) logException(this, live.action, live.err)
    else if (!hasFailureForm(err)) logLine('error', `${this.name} has thrown, in invocation ${this.message.inv} of ${this.message.to.join('/')}`, { ...this.details, err })
  }

  /** A parked run may have running actions. Its end waits for them, so that the next attempt does not run beside them. */
  goToDisk(): void {
    if (this.ended) return
    this.onDisk = this.over = this.ended = true
    this.afterTries = () => {
      if (!this.link.counts(this)) return
      this.link.send({ op: 'end', run: this.message.run, error: { message: 'the run goes to disk' }, retry: true })
      this.link.ended(this)
    }
    if (this.tries === 0) this.afterTries()
    else this.stopTries(new PawlError('ended', `this attempt of ${this.name} has ended`))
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
