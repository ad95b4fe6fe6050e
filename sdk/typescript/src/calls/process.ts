// The one link of this process.

import { context } from '../running/context.js'
import { setLogger } from '../wire/logging.js'
import type { Options } from '../wire/messages.js'
import { dialer } from '../wire/transport.js'
import { Link } from './link.js'

let options: Options = {}
let own: Link | undefined

/** @internal The link of an exploration, which replaces that of the process meanwhile. */
export const exploration: { link?: Link } = {}

/** @internal */
export function link(): Link {
  const run = context.getStore()?.run
  if (run?.message.rehearsal) return run.link as Link
  if (exploration.link) return exploration.link
  if (!own || own.failure) own = new Link(dialer(options), options.runs, options.version ?? process.env['PAWL_APP_VERSION'])
  return own
}

/** Says where the engine is, if `PAWL_ENGINE` does not, and where log lines go. Call it before any other use of Pawl. */
export function connect(where: Options): void {
  if (own && !own.failure) throw new Error('connect comes too late: call it before serve and before the first call')
  setLogger(where.logger)
  options = where
}

/** @internal Ends the link, if there is one. */
export const leave = (within: number): Promise<void> | undefined => own?.leave(within)
