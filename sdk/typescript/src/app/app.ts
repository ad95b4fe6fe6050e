// The one link of this process.

import type { ActorClass } from '../calls/actor.js'
import { warnOfMisfits } from './check.js'
import { Link } from '../calls/link.js'
import { dialer } from '../wire/transport.js'
import { seconds, type Duration, type Options } from '../wire/messages.js'

let options: Options = {}
let own: Link | undefined

/** @internal The link of an exploration, which replaces that of the process meanwhile. */
export const exploration: { link?: Link } = {}

/** @internal */
export function link(): Link {
  if (exploration.link) return exploration.link
  if (!own || own.failure) own = new Link(dialer(options), options.runs, options.version ?? process.env['PAWL_APP_VERSION'])
  return own
}

/** Says where the engine is, if `PAWL_ENGINE` does not. Call it before any other use of Pawl. */
export function connect(where: Options): void {
  if (own && !own.failure) throw new Error('connect comes too late: call it before serve and before the first call')
  options = where
}

/**
 * Hosts actors of these classes, and keeps the process alive until `close`. At SIGTERM, Ctrl-C or Ctrl-Break
 * it closes and exits, unless the program has a listener of its own for the signal. It logs
 * the recorded data that the classes do not understand, as `check` finds them.
 */
export async function serve(...classes: ActorClass[]): Promise<void> {
  const host = link()
  const hosted = host.host(classes)
  for (const name of ['SIGTERM', 'SIGINT', 'SIGBREAK'] as const) process.off(name, onSignal).prependOnceListener(name, onSignal)
  await hosted
  await warnOfMisfits(host, classes)
}

function onSignal(name: string): void {
  if (process.listenerCount(name) === 0) void close().then(() => process.exit())
}

/** Lets running methods end, and disconnects. Methods that take longer run again, later or elsewhere. */
export async function close(within: Duration = '10s'): Promise<void> {
  await own?.leave(seconds(within))
}
