// The one link of this process.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { context, unrepeated } from '../running/context.js'
import { logOnce, setLogger } from '../wire/logging.js'
import type { Options } from '../wire/messages.js'
import { warningOfTests } from '../wire/runners.js'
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
export const fixture: { engines?: Fixture } = {}

/** @internal */
export function link(): Link {
  const run = context.getStore()?.run
  if (run?.message.rehearsal) return run.link as Link
  if (exploration.link) return exploration.link
  if (fixture.engines) return fixture.engines.link()
  if (!own || own.failure) own = new Link(dialer(options), options.runs, options.version ?? process.env['PAWL_APP_VERSION'])
  return own
}

/** @internal Returns the data directory that `link` would create, if any. */
export function missingDirectory(): string | undefined {
  if (exploration.link || fixture.engines || (own && !own.failure)) return undefined
  const directory = directoryOf(options)
  return directory && !existsSync(directory) ? resolve(directory) : undefined
}

/** @internal Is called when the process begins to host. */
export function warnOfRealWork(): void {
  const warning = !exploration.link && warningOfTests(options)
  if (warning) logOnce('warn', warning)
}

/** Says where the engine is, if `PAWL_ENGINE` does not, and where log lines go. Call it before any other use of Pawl. */
export function connect(where: Options): void {
  if (own && !own.failure) throw new Error('connect comes too late: call it before serve and before the first call')
  const { logger } = where
  setLogger(typeof logger === 'function' ? (...line) => unrepeated(() => logger(...line)) : logger)
  options = where
}

/**
 * Reports whether this process takes work, for a readiness probe. It is false before `serve` has joined, while the connection
 * to the engine is lost, and from the beginning of `close` or of a drain. It does not ask the database.
 */
export function ready(): boolean {
  return fixture.engines?.hosts() ?? own?.takesWork() ?? false
}

/** @internal Ends the link, if there is one. */
export const leave = (within: number): Promise<void> | void => (fixture.engines ?? own)?.leave(within)
