// An action may fail after its method has returned. Promise.any and Promise.race handle that rejection. An async
// callback of forEach does not, and Node would end the process.

import { setImmediate } from '../wire/timers.js'

const handlers = new Map<unknown, () => void>()

function onUnhandled(reason: unknown): void {
  const handle = handlers.get(reason) ?? handlers.get(Object(reason).cause ?? reason) // Drizzle wraps the errors of its driver
  if (handle) handle()
  else if (process.listenerCount('unhandledRejection') === 1) throw reason // as Node does without a listener
}

/** Calls handle, instead of ending the process, if a rejection of this turn of the event loop stays unhandled. */
export function ifUnhandled(reason: unknown, handle: () => void): void {
  if (handlers.size === 0) {
    process.on('unhandledRejection', onUnhandled)
    setImmediate(() => {
      process.off('unhandledRejection', onUnhandled)
      handlers.clear()
    })
  }
  handlers.set(reason, handle)
}
