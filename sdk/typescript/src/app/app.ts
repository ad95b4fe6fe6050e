// The life of an application: it hosts, and ends.

import { warnOfMisfits } from './check.js'
import { leave, link } from '../calls/process.js'
import { exitOnSignal } from '../calls/signals.js'
import { typeOf, type Servable } from './type.js'
import { seconds, type Duration } from '../wire/messages.js'

/**
 * Makes this process a worker for these workflows, undo functions and actor classes: `await serve(order, refund, Stock)`. Call it once at
 * startup. Their work runs only in processes that serve them.
 *
 * The promise resolves when the engine knows them. The process then stays alive until you call `close`. On SIGTERM, Ctrl-C or Ctrl-Break,
 * Pawl closes and exits, unless your program has its own listener for that signal.
 *
 * `serve` also logs a warning for stored data that is not compatible with this code, as `check` would find it.
 */
export async function serve(...classes: Servable[]): Promise<void> {
  const host = link()
  const hosted = host.host(classes.map(typeOf))
  exitOnSignal(() => void close().then(() => process.exit()))
  await hosted
  await warnOfMisfits(host, classes)
}

/**
 * Shuts Pawl down in this process: waits for running methods to finish, and then disconnects from the engine. Call it at the end of a
 * script, or in your own SIGTERM listener.
 *
 * A method that needs longer than `within` is not lost. It runs again, in another worker or after the restart.
 */
export async function close(within: Duration = '7s'): Promise<void> {
  await leave(seconds(within))
}
