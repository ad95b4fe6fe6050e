// The deactivate of an object ends before the next object of its actor is activated, so that it cannot close what that object has opened.

import { logLine } from '../wire/logging.js'
import type { Fields, Fn } from '../wire/messages.js'
import { clearTimeout, setTimeout } from '../wire/timers.js'

/** The longest wait of an activation in milliseconds, so that a hook that hangs does not block its actor for ever. */
const longestWait = 5000

/** The calls of deactivate that have not ended, by actor. */
export class Deactivations {
  readonly #open = new Map<string, Promise<unknown>>()

  /** Calls the deactivate of an object, if it has one. */
  begin(actor: string, object: Fields): void {
    const hook = object['deactivate'] as Fn | undefined
    if (!hook) return
    const called = (async () => hook.call(object))().catch(err => logLine('error', 'deactivate has thrown', { err }))
    const done = Promise.all([this.#open.get(actor), called])
    this.#open.set(actor, done)
    void done.then(() => this.#open.get(actor) === done && this.#open.delete(actor))
  }

  /** Returns the wait for the deactivation of an actor, or undefined if there is none. */
  of(actor: string): Promise<void> | undefined {
    const done = this.#open.get(actor)
    if (!done) return undefined
    return new Promise(resolve => {
      const late = setTimeout(() => {
        logLine('warn', `deactivate of ${actor} has not ended after 5 seconds, so the actor is activated again while it still runs: make deactivate finish sooner`)
        resolve()
      }, longestWait)
      void done.then(() => {
        clearTimeout(late)
        resolve()
      })
    })
  }

  all(): Promise<unknown> {
    return Promise.all(this.#open.values())
  }
}
