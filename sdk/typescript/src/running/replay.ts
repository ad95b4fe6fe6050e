// The state that an attempt of a workflow needs for a replay. The engine matches and orders the steps.

import { AsyncResource, executionAsyncResource } from 'node:async_hooks'
import type { Fields, Message } from '../wire/messages.js'
import { arrivals } from '../wire/transport.js'
import { Ahead } from './ahead.js'
import type { Losers } from './losers.js'
import { Draws } from './steady.js'

/** A Timeout or an Immediate. Only `_destroyed` shows its end: a destroy hook would slow down every promise of the process. */
export interface Timer {
  hasRef(): boolean
  _destroyed: boolean
}

const firstSweep = 64
const mostClockReads = 1_000_000

export class Replay {
  /** The recorded clock, in Unix milliseconds. */
  now = 0
  /** An earlier attempt has run the code that runs now. */
  replays = false
  /** Counts the unanswered requests and the running actions. */
  open = 0
  /** The code has named its run, so a shared queue may wake the code. */
  named = false
  /** Settles when the running validators have ended. */
  validating?: Promise<unknown>
  /** @internal Is set by the first race. */
  losers?: Losers
  /** The last time at which the code has not followed a rule. See adoption.ts. */
  declinedAt?: Map<object, number>
  readonly ahead = new Ahead()
  readonly #seed: string
  #draws?: Draws
  #timers?: Timer[]
  #sweepAt = firstSweep
  #wokenAt = 0 // of arrivals
  #clockReads = 0 // since the last end

  constructor(first: Message) {
    this.#seed = first.seed!
    this.#wake(first)
  }

  #wake({ now, replays = false }: { now?: number; replays?: boolean }): void {
    this.#wokenAt = arrivals.count
    if (now === undefined) return
    this.#clockReads = 0
    this.now = now
    this.replays = replays
  }

  /** Returns the recorded clock. It throws in a loop that waits for the clock, which would block the process for ever. */
  readClock(): number {
    if (++this.#clockReads > mostClockReads) throw new RangeError('a workflow has read the time a million times in a row, but its clock moves only with its steps: wait with sleep, or read the time once')
    return this.now
  }

  requested(m: Fields): void {
    this.ahead.open.set(m['n'] as number, m)
    if (m['op'] !== 'acted') this.open++
  }

  abandoned(n: number): void {
    this.ahead.open.delete(n)
    this.open--
  }

  answered(done: Message): void {
    this.ahead.open.delete(done.n)
    if (done.key) return
    this.open--
    this.#wake(done)
  }

  /** Ends an action whose value gets no answer, and returns the new time. */
  endQuietly(machineTime: number): number {
    this.open--
    this.#wake({ now: Math.max(this.now, machineTime) })
    return this.now
  }

  /** Keeps the run from being idle while a validator, which may be asynchronous, works on the end of a step. */
  async validate<T>(parsing: Promise<T>): Promise<T> {
    const all = (this.validating = Promise.allSettled([this.validating, parsing]))
    await all
    if (this.validating === all) this.validating = undefined
    this.#wake({})
    return parsing
  }

  /** @internal Returns the next 32 random bytes with a name. */
  draw(name: string): Buffer {
    return (this.#draws ??= new Draws(this.#seed)).next(name)
  }

  addTimer(timer: Timer): void {
    if ((this.#timers ??= []).push(timer) < this.#sweepAt) return
    this.#timers = this.#timers.filter(t => !t._destroyed)
    this.#sweepAt = firstSweep + 2 * this.#timers.length
  }

  /** Whether the code may continue by itself. Libraries call `unref` on their background timers, so those do not count. */
  get hasTimer(): boolean {
    return !!this.#timers?.some(t => !t._destroyed && t.hasRef())
  }

  /** Reports whether the running code was woken by neither Pawl nor a timer, and has not named its run. */
  wokenByOthers(): boolean {
    if (this.#wokenAt === arrivals.count || this.#timers) return false
    this.named ||= executionAsyncResource() instanceof AsyncResource // the task is bound to its context
    return !this.named
  }
}
