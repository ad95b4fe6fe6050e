// Records the steps of the agents that run inside a tool or a callback.
// An action cannot contain actions, so the code runs under a chain of actions: its parts. A part ends when a nested step ends,
// and records that end. The last part records the end of the code. A replay reads the parts without running the code.
// If the last part is missing, the code starts again with its key, and its nested steps get their ends.
// Code that is at most once must not start again, so it has only one part.

import { context, countsLate, signal, signalForPawl, type Try } from '../running/context.js'
import { digestOf } from './memory.js'
import { endIn, type End } from './records.js'

/** One execution of the code. */
interface Running {
  end: Promise<End>
  first: Try
  abort: AbortController
}

/** @internal With `mayLeave`, code that uses Pawl or a field leaves its action, and continues as code of the method. */
export class Journal {
  keyWasRead = false
  #key = '' // of the first part
  readonly #ends = new Map<string, End>() // by the paths of the nested steps
  readonly #unsaved = new Map<string, End>()
  readonly #waiting: (() => void)[] = [] // for the next part
  #wake = (): void => {} // ends the running part
  #running?: Running
  #left = false
  #closed = false

  constructor(readonly mayLeave: boolean, readonly sharesKey: boolean, readonly atMostOnce: boolean) {}

  keyOf(path: string): string {
    return !path || this.sharesKey ? this.#key : digestOf(`${this.#key}\n${path}`)
  }

  /**
   * Returns the end of a nested step once the end is recorded. A temporary error is recorded only with the next end, since the
   * code may fail with that error and be tried again.
   */
  async nested(path: string, code: () => Promise<End>): Promise<End> {
    const stop = signal()
    let end = this.#ends.get(path)
    if (!end) {
      stop.throwIfAborted()
      end = await code()
      stop.throwIfAborted()
      this.#ends.set(path, end)
      this.#unsaved.set(path, end)
    }
    while (!this.#closed && !this.atMostOnce && !end.temporary && this.#unsaved.has(path)) {
      this.#wake()
      await new Promise<void>(resolve => this.#waiting.push(resolve))
      stop.throwIfAborted()
    }
    return end
  }

  /** Returns the end of the code. `act` runs one part, and gets the suffix of its name. */
  async perform(act: (suffix: string, part: (key: string) => Promise<End>) => Promise<End>, code: () => Promise<End>, place: 'agent' | 'model'): Promise<End> {
    try {
      for (let n = 1; ; n++) {
        const end = endIn(await act(n > 1 ? ` part ${n}` : '', async key => ({ key: (this.#key ||= key), ...(await this.#part(code, place)) })))
        this.#key = end.key ?? ''
        if (!end.nested) {
          if (this.#left) await this.#running?.end
          return end
        }
        for (const [path, nested] of Object.entries(end.nested)) {
          this.#ends.set(path, nested)
          this.#unsaved.delete(path)
        }
      }
    } catch (e) {
      this.#running?.abort.abort(e)
      throw e
    } finally {
      this.#closed = true
      this.#release()
    }
  }

  #release(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  #start(code: () => Promise<End>): Running {
    for (const [path, end] of this.#unsaved) if (end.temporary && this.#unsaved.delete(path)) this.#ends.delete(path)
    const leave = (): void => {
      this.#left = true
      this.#wake()
    }
    const abort = new AbortController()
    const first: Try = { limit: { signal: abort.signal, progressed() {} }, leave: this.mayLeave ? leave : undefined, continued: context.getStore() }
    return { first, abort, end: context.run({ ...context.getStore(), try: first }, code) }
  }

  async #part(code: () => Promise<End>, place: 'agent' | 'model'): Promise<End> {
    const own = context.getStore()!.try!
    own.facts = { place }
    const news = new Promise<undefined>(resolve => (this.#wake = () => resolve(undefined)))
    const running = (this.#running ??= this.#start(code))
    const stop = signalForPawl()
    const forget = (): void => {
      if (this.#running === running && !this.#left) this.#running = undefined
    }
    const abort = (): void => {
      forget()
      running.abort.abort(stop.reason)
      this.#release()
    }
    running.first.continued = context.getStore()
    if (stop.aborted) abort()
    stop.addEventListener('abort', abort)
    this.#release()
    try {
      const ended = await Promise.race([Promise.allSettled([running.end]), news])
      if (this.#left) return { again: true }
      if (!ended && !stop.aborted) return { nested: Object.fromEntries(this.#unsaved) }
      forget()
      return await running.end
    } finally {
      own.listens ||= !countsLate(running.first)
      stop.removeEventListener('abort', abort)
    }
  }
}
