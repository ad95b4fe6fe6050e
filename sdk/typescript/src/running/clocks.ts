// Decides which callers in a workflow get the run's time and random values.
//
// A replay must see the kind of values that the first attempt has seen. So a run records its reach when it begins, as a waiver, and keeps
// it on every later release. A run without that record started in a bundle without runClock, or was stored by Pawl 0.10 or earlier.

import * as stored from '../values/storedtexts.js'
import { logOnce } from '../wire/logging.js'
import { sourceOf, type Source } from './caller.js'
import type { Run } from './run.js'

let hasRunClock = false

/** Gives the widest reach to the runs that begin from now on. */
export function declareRunClock(): void {
  hasRunClock = true
}

const isBundled = ({ type }: Run): boolean => !!type.file && sourceOf(type.file) === 'bundle'

/** Is called before each attempt of a workflow. */
export function recordReach(run: Run): void {
  const { message, waivers } = run
  if (message.replays || waivers.has(stored.clockInAllCode) || waivers.has(stored.clockInPackages)) return
  if (hasRunClock) waivers.assume(stored.clockInAllCode)
  else if (!isBundled(run)) waivers.assume(stored.clockInPackages)
}

/** Reports whether a caller gets the run's random values. Other libraries never do, since the ids of a tracer must not repeat. */
export function getsDraws(run: Run, caller: Source): boolean {
  if (caller !== 'package' && caller !== 'bundle') return caller === 'application'
  return run.waivers.has(stored.clockInAllCode) || (run.waivers.has(stored.clockInPackages) && (caller === 'package' || isBundled(run)))
}

/** Reports whether a caller gets the run's time. */
export const getsTime = (run: Run, caller: Source): boolean => getsDraws(run, caller) || (caller === 'library' && run.waivers.has(stored.clockInAllCode))

/** The remedy for a read that is not repeatable. */
export const setRunClock = 'write defaultPolicy(policy, { runClock: true })'

/** Warns if code that may be the application's gets a value of the machine. */
export function warnOfMachineValue(run: Run, caller: Source): void {
  if (caller === 'bundle' && !hasRunClock) {
    logOnce('warn', `${run.name} is in a bundle, where Pawl cannot tell its calls from those of libraries. So Date, Math.random and crypto.randomUUID are not repeatable: ${setRunClock}`)
  } else if (caller === 'bundle' || caller === 'package') {
    logOnce('warn', `${run.name} has open runs that began on the machine's clock. They keep it, since another clock could change their recorded steps, so Date, Math.random and crypto.randomUUID are not repeatable in them: use now(), random() and uuid() until those runs have ended`)
  }
}

const reported = new WeakSet<Run>()

/** Is warnOfMachineValue for the time. A wrong time can change a decision without parking the run, so operators get a report. */
export function noteMachineTime(run: Run, caller: Source): void {
  warnOfMachineValue(run, caller)
  if (caller !== 'bundle' || hasRunClock || reported.has(run)) return
  reported.add(run)
  run.link.send({ op: 'machine_clock', run: run.message.run })
}
