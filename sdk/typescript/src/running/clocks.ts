// Decides which callers in a workflow get the run's time and random values.
//
// A replay must see the kind of values that the first attempt has seen. So a run records its reach when it begins, as a waiver, and keeps
// it on every later release. A run of Pawl 0.10 or earlier may have a narrower reach, or no record of it.

import * as stored from '../values/storedtexts.js'
import { logOnce } from '../wire/logging.js'
import { sourceOf, type Source } from './caller.js'
import type { Run } from './run.js'

const isBundled = ({ type }: Run): boolean => !!type.file && sourceOf(type.file) === 'bundle'

/** Is called before each attempt of a workflow. */
export function recordReach(run: Run): void {
  const { message, waivers } = run
  if (!message.replays && !waivers.has(stored.clockInAllCode) && !waivers.has(stored.clockInPackages)) waivers.assume(stored.clockInAllCode)
}

/** Reports whether a caller gets the run's random values. Other libraries never do, since the ids of a tracer must not repeat. */
export function getsDraws(run: Run, caller: Source): boolean {
  if (caller !== 'package' && caller !== 'bundle') return caller === 'application'
  return run.waivers.has(stored.clockInAllCode) || (run.waivers.has(stored.clockInPackages) && (caller === 'package' || isBundled(run)))
}

/** Reports whether a caller gets the run's time. */
export const getsTime = (run: Run, caller: Source): boolean => getsDraws(run, caller) || (caller === 'library' && run.waivers.has(stored.clockInAllCode))

/** Warns if code that may be the application's gets a value of the machine. */
export function warnOfMachineValue(run: Run, caller: Source): void {
  if (caller === 'bundle' || caller === 'package') {
    logOnce('warn', `${run.name} has open runs that began on the machine's clock. They keep it, since another clock could change their recorded steps, so Date, Math.random and crypto.randomUUID are not repeatable in them: use now(), random() and uuid() until those runs have ended`)
  }
}
