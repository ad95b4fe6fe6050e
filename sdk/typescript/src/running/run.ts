// One attempt of a method, as the code of that method uses it.

import type { Schema } from '../values/shape.js'
import type { ErrorClass } from '../values/thrown.js'
import { PawlError } from '../wire/errors.js'
import { logOnce, type LogDetails } from '../wire/logging.js'
import { undoMethod, workflowMethod, type Fields, type Fn, type Labels, type Message } from '../wire/messages.js'
import { misuse } from './misuse.js'
import { Places } from './place.js'
import { Replay } from './replay.js'
import { MethodClock } from './steady.js'
import { ifUnhandled } from './unhandled.js'
import { Waivers } from './waivers.js'

/** The part of a SlipFinder that the globals use. */
export interface SlipFinding {
  /** Names the application's call that has led to a function of the network. */
  noteNetwork(run: Run, callee: Fn): void
}

/** The part of a link that its runs use. */
export interface Host {
  readonly types: ReadonlyMap<string, Signature>
  where?: (error?: unknown) => string | undefined
  readonly slips?: SlipFinding // in an exploration
  send(m: Fields, members?: string[]): unknown
  labels(): Labels | undefined
  request(m: Fields, run?: Run): Promise<Message>
  report(m: Fields, run: Run): Promise<Message>
  value(m: Fields, run?: Run, see?: (answer: Message) => void): Promise<unknown>
  abandon(n: number, run: Run): void
  takeAhead(run: Run): boolean
  counts(run: Run): boolean
  ended(run: Run): void
}

/** The name and the methods of a type of actors. */
export interface Signature {
  readonly of: { input?: Record<string, Schema>; removed?: readonly string[] }
  readonly name: string
  readonly methods: Map<string, Fn>
  /** The file that defines a workflow. */
  readonly file?: string
  /** Undefined unless the type is a workflow. */
  readonly errors?: readonly ErrorClass[]
}

/** The part of a guard that the runs of its actor use. */
interface Guarding {
  turn(): void
  leave(run: Run): void
  watch(run: Run, action: string): () => void
}

/** The result of `tail`, which a method must return. */
export class TailCall {
  constructor(readonly members: Fields) {}
}

/** A promise that knows whether any code has awaited it. */
class Watched<T> extends Promise<T> {
  static override [Symbol.species] = Promise
  awaited?: () => void

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  override then<A, B>(ok?: ((v: T) => A | PromiseLike<A>) | null, failed?: ((e: unknown) => B | PromiseLike<B>) | null): Promise<A | B> {
    this.awaited?.()
    return super.then(ok, failed)
  }

  /** Keeps a rejection from ending the process. It does not count as an await. */
  ignoreRejection(): void {
    void super.then(undefined, () => {})
  }
}

/** A request or an action that a method started. */
export interface Work {
  what: string
  begun?: Error // of Places
  promise: Promise<unknown>
  action: boolean
  awaited: boolean
  settled: boolean
}

/** After so many rejected steps, the code of an ended workflow is taken to catch those errors in a loop. */
const mostRefusals = 100

const placesOfMethods = new WeakMap<object, Places>()

/** The runs of each actor in memory, the outermost first. */
export const runsOfActors = new WeakMap<object, readonly Run[]>()

export abstract class Run {
  /** Undefined in a method. */
  readonly replay: Replay | undefined
  /** Undefined in a workflow, and in a read-only method. */
  readonly clock: MethodClock | undefined
  readonly requests: number[] = []
  over = false // it has ended, or no longer counts
  ended = false
  onDisk = false // it is that of a workflow, and has ended in a wait
  /** How far the code of the method is. After its return or failure, the step still waits for open actions. */
  stage: 'running' | 'returned' | 'failed' = 'running'
  delegates = 0 // so far
  refusals = 0 // of the steps that a workflow started after its end
  tries = 0 // counts the actions whose code runs
  afterTries?: () => void
  /** Ends the open hooks of a workflow, whose promises would never settle after its end. */
  openHooks?: Set<(value: undefined) => void>
  actor?: Fields
  guard?: Guarding
  mistake?: unknown // it fails the method, even if that catches it
  protected tails?: TailCall[]
  protected open?: Set<Work>
  #unawaited?: Set<() => string>
  #onStage?: Set<() => void>
  /** By the keys of the actions that have reported a failed attempt. */
  onAgain?: Map<string, () => void>
  #waivers?: Waivers
  #abort?: AbortController
  #abortActions?: AbortController
  #abortFinishing?: AbortController

  constructor(readonly link: Host, readonly type: Signature, readonly message: Message) {
    this.replay = message.seed === undefined ? undefined : new Replay(message)
    this.clock = message.method_seed === undefined ? undefined : new MethodClock(message)
  }

  /** Ends the attempt of a workflow. Its promises never settle, so none of its code runs, and the garbage collector takes them. */
  abstract goToDisk(): void

  /** Whether further steps neither begin nor throw, so that a loop around them cannot block the process. */
  get muted(): boolean {
    return this.refusals > mostRefusals
  }

  /** Parks the run of a workflow. The promise never settles. */
  park(message: string): Promise<never> {
    if (!this.over) this.link.send({ op: 'park', run: this.message.run, error: { message } })
    return new Promise(() => {})
  }

  get waivers(): Waivers {
    const send = (name: string) => void (this.over || this.link.send({ op: 'waive', run: this.message.run, name }))
    return (this.#waivers ??= new Waivers(this.message, send))
  }

  get name(): string {
    if (this.message.method === undoMethod) return `the undo ${this.type.name}`
    return this.inWorkflow ? `the workflow ${this.type.name}` : `${this.type.name}.${this.message.method}`
  }

  /** The facts of a log line about the run. */
  get details(): LogDetails {
    const { to, method, inv } = this.message
    return { actor: to.join('/'), method, invocation: inv }
  }

  get inWorkflow(): boolean {
    return this.message.method === workflowMethod
  }

  /** Has a function that returns a complaint for each sleep and receive for which the code has not waited yet. */
  get unawaited(): Set<() => string> {
    return (this.#unawaited ??= new Set())
  }

  get places(): Places {
    const method = this.type.methods.get(this.message.method)
    if (!method || this.link.where) return new Places() // an exploration notes every place
    if (!placesOfMethods.has(method)) placesOfMethods.set(method, new Places())
    return placesOfMethods.get(method)!
  }

  get returned(): boolean {
    return this.stage === 'returned'
  }

  get failed(): boolean {
    return this.stage === 'failed'
  }

  /** The functions that are called when the stage changes. */
  get onStage(): Set<() => void> {
    return (this.#onStage ??= new Set())
  }

  protected reach(stage: 'returned' | 'failed'): void {
    this.stage = stage
    this.#onStage?.forEach(f => f())
  }

  /**
   * Reports code that is probably wrong, but may be meant: an error, or only a warning once an operator has accepted it.
   *
   * A workflow's run records `text` when an operator accepts it, so it must come from storedtexts.ts.
   */
  complain(code: string, text: string): void {
    if (this.link.where || !this.waivers.passes(text)) this.mistake ??= new PawlError(code, text)
    else logOnce('warn', text)
  }

  protected readOnly(deed: string): Error {
    return misuse('read_only', `${this.name} is read-only, and cannot ${deed}: remove it from readOnly`)
  }

  signal(inAction: boolean): AbortSignal {
    return (inAction ? (this.#abortActions ??= new AbortController()) : (this.#abort ??= new AbortController())).signal
  }

  /** Returns the signal of the attempts that run to their answers. */
  finishingSignal(): AbortSignal {
    return (this.#abortFinishing ??= new AbortController()).signal
  }

  /** Aborts the signal of the other actions, and no other code. */
  interrupt(reason: Error): void {
    ;(this.#abortActions ??= new AbortController()).abort(reason)
  }

  /** Aborts the signals of both kinds of attempts, since the engine no longer takes their ends. */
  stopTries(reason: Error): void {
    this.interrupt(reason)
    ;(this.#abortFinishing ??= new AbortController()).abort(reason)
  }

  cancel(reason: Error): void {
    this.over = true
    this.stopTries(reason)
    ;(this.#abort ??= new AbortController()).abort(reason)
  }

  tail(members: Fields): TailCall {
    const tail = new TailCall({ ...members, where: this.link.where?.(), labels: members['labels'] ?? this.link.labels() })
    ;(this.tails ??= []).push(tail)
    return tail
  }

  /** Sends something that is recorded with the outcome. */
  effect(m: Fields): void {
    if (this.muted) return
    if (this.message.read) throw this.readOnly(String(m['op']))
    this.link.send({ ...m, run: this.message.run, where: this.link.where?.(), labels: this.link.labels() })
  }

  /** Sends a request that the method must await. */
  request(m: Fields): Promise<unknown> {
    return this.track(String(m['op']), this.link.value(m, this))
  }

  /** Reports whether some tracked work has not ended, or is not awaited yet. */
  hasOpenWork(): boolean {
    return Boolean(this.open?.size)
  }

  /** Returns a promise that fails the method unless it is awaited. After the end of the step it never settles. */
  track<T>(what: string, promise: Promise<T>, action = false, begun = this.places.note()): Promise<T> {
    const work: Work = { what, action, begun, promise, awaited: false, settled: false }
    const open = (this.open ??= new Set()).add(work)
    const cause = this.replay?.losers?.cause
    const advance = () => {
      if (work.awaited && work.settled) open.delete(work)
      this.guard?.turn()
    }
    const settles = () => {
      work.settled = true
      this.replay?.losers?.resume(cause)
      advance()
      return !this.ended && !this.muted && (action || !this.failed)
    }
    const watched: Watched<T> = new Watched<T>((resolve, reject) => {
      const fail = (e: unknown) => {
        if (!settles()) return
        if (this.stage !== 'running') ifUnhandled(e, () => (this.mistake ??= e))
        watched.ignoreRejection() // the method reports the missing await
        reject(e)
      }
      promise.then(value => settles() && resolve(value), fail)
    })
    watched.awaited = () => {
      work.awaited = true
      advance()
    }
    return watched
  }
}
