// The life of an application: it hosts, and ends.

import { warnOfMisfits } from './check.js'
import { leave, link, warnOfRealWork } from '../calls/process.js'
import { Workflow } from '../calls/workflow.js'
import { typeOf, type Servable } from './type.js'
import { seconds, type Duration } from '../wire/messages.js'

/**
 * Hosts these classes of actors and these workflows, and keeps the process alive until `close`. At SIGTERM, Ctrl-C or
 * Ctrl-Break it closes and exits, unless the program has a listener of its own for the signal. It logs
 * the recorded data that the classes do not understand, as `check` finds them.
 */
export async function serve(...classes: Servable[]): Promise<void> {
  const host = link()
  if (classes.length > 0) warnOfRealWork()
  const hosted = host.host(classes.map(typeOf))
  for (const name of ['SIGTERM', 'SIGINT', 'SIGBREAK'] as const) process.off(name, onSignal).prependOnceListener(name, onSignal)
  await hosted
  if (classes.some(c => c instanceof Workflow)) host.need('workflows')
  await warnOfMisfits(host, classes)
}

function onSignal(name: string): void {
  if (process.listenerCount(name) === 0) void close().then(() => process.exit())
}

/** Lets running methods end, and disconnects. Methods that take longer run again, later or elsewhere. */
export async function close(within: Duration = '10s'): Promise<void> {
  await leave(seconds(within))
}
