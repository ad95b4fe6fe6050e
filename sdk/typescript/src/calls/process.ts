// The one link of this process.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { context, unrepeated } from '../running/context.js'
import { setLogger } from '../wire/logging.js'
import type { Options } from '../wire/messages.js'
import { refuseRealEngine } from '../wire/runners.js'
import { dialer, directoryOf } from '../wire/transport.js'
import { Link } from './link.js'

let options: Options = {}
let own: Link | undefined

/** @internal The link of an exploration, which replaces that of the process meanwhile. */
export const exploration: { link?: Link } = {}

/** @internal The engines of tests, which replace that of the process for good. */
export interface Fixture {
  link(): Link
  hosts(): boolean
  leave(): void
}

/** @internal */
export const fixture: { engines?: Fixture; outbox?: string } = {}

/** @internal Returns the URLs that the program names for its outbox. The fixture clears the variable, and keeps its value. */
export const configuredOutbox = (): string[] => [options.outbox ?? '', process.env['PAWL_OUTBOX'] || (fixture.outbox ?? '')]

/** @internal */
export function link(): Link {
  const run = context.getStore()?.run
  if (run?.message.rehearsal) return run.link as Link
  if (exploration.link) return exploration.link
  if (fixture.engines) return fixture.engines.link()
  if (own && !own.failure) return own
  refuseRealEngine(options)
  return (own = new Link(dialer(options), options.runs, options.version ?? process.env['PAWL_APP_VERSION']))
}

/** @internal Returns the data directory that `link` would create, if any. */
export function missingDirectory(): string | undefined {
  if (exploration.link || fixture.engines || (own && !own.failure)) return undefined
  const directory = directoryOf(options)
  return directory && !existsSync(directory) ? resolve(directory) : undefined
}

/**
 * Configures the connection to the engine, and the logger: `connect({ engine: 'http://pawl:7070' })`. It is optional: by default Pawl uses
 * `PAWL_ENGINE`, or else the folder `./data`.
 *
 * Call it before `serve` and before any call or start, or it throws. It only stores the options; Pawl connects on first use.
 */
export function connect(where: Options): void {
  if (own && !own.failure) throw new Error('connect comes too late: call it before serve and before the first call')
  const { logger } = where
  setLogger(typeof logger === 'function' ? (...line) => unrepeated(() => logger(...line)) : logger)
  options = where
}

/**
 * Returns true if this process is accepting work. Use it in a readiness probe.
 *
 * It is false until `serve` has reached the engine, while the connection is lost, and once `close` or a drain starts. It does not query the
 * database.
 */
export function ready(): boolean {
  return fixture.engines?.hosts() ?? own?.takesWork() ?? false
}

/** @internal Ends the link, if there is one. */
export const leave = (within: number): Promise<void> | void => (fixture.engines ?? own)?.leave(within)
