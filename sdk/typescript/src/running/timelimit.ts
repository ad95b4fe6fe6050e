// Enforces the timeouts of one attempt of an action.

import { TimedOut } from '../wire/errors.js'
import { clearTimeout, setTimeout } from '../wire/timers.js'
import type { Backoff } from './backoff.js'

/** @internal Most attempts never take their signal, so it is made on demand. */
export class TimeLimit {
  #timer: NodeJS.Timeout | undefined
  #stall: NodeJS.Timeout | undefined
  #abort: AbortController | undefined
  #followed: AbortSignal | undefined
  #isClosed = false
  /** Is set if a timeout has passed before anything else has stopped the attempt. */
  late: TimedOut | undefined

  /** `outer` returns the signal by which the run stops the attempt. A save of progress may change that signal. */
  constructor(readonly policy: Backoff, readonly defaultTimeout: number | undefined, readonly outer: () => AbortSignal) {}

  /** It must be called inside the action, since a timer of a workflow's own code keeps the run in memory. */
  start(): void {
    this.#timer = this.#expireAfter(this.policy.members.timeout, 'timed out after')
    this.#stall = this.#expireAfter(this.policy.progressTimeout ?? this.defaultTimeout, 'neither ended nor saved progress for')
  }

  get signal(): AbortSignal {
    if (!this.#abort) {
      this.#abort = new AbortController()
      if (this.late) this.#abort.abort(this.late)
      this.#follow()
    }
    return this.#abort.signal
  }

  progressed(): void {
    this.#stall?.refresh()
    this.#follow()
  }

  close(): void {
    clearTimeout(this.#timer)
    clearTimeout(this.#stall)
    this.#stall = undefined // a later save of progress would start it again
    this.#isClosed = true
    this.#followed?.removeEventListener('abort', this)
  }

  handleEvent(): void {
    this.#abort!.abort(this.#followed!.reason)
  }

  #follow(): void {
    if (!this.#abort) return
    this.#followed?.removeEventListener('abort', this)
    this.#followed = this.outer()
    if (this.#followed.aborted) this.handleEvent()
    else if (!this.#isClosed) this.#followed.addEventListener('abort', this)
  }

  /** The timer does not keep a process alive that has closed its connection. */
  #expireAfter(seconds: number | undefined, what: string): NodeJS.Timeout | undefined {
    if (seconds === undefined) return undefined
    const expire = () => {
      if (this.late || this.outer().aborted) return
      this.late = new TimedOut(`the attempt ${what} ${seconds}s`)
      this.#abort?.abort(this.late)
    }
    return setTimeout(expire, Math.min(seconds * 1000, 2 ** 31 - 1)).unref()
  }
}
