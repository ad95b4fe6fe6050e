// Lets an open run take up a rule that earlier releases of Pawl lacked, without changing the course that it has recorded.
//
// A run records its time when its code first needs the rule under this release. Before that time a replay follows the earlier rule. A run
// that never needs the rule records nothing.

import type { Run } from './run.js'

/** Reports whether the running code of a workflow follows a rule. `rule` is from storedtexts.ts, and ends with the time. */
export function adopts(run: Run, rule: (since: number | string) => string): boolean {
  const [replay, { waivers }] = [run.replay!, run]
  if (waivers.behind(rule('')).some(since => Number(since) <= replay.now)) return true
  if (replay.replays || replay.declinedAt?.get(rule) === replay.now) { // the record could not tell two uses of one moment apart
    ;(replay.declinedAt ??= new Map()).set(rule, replay.now)
    return false
  }
  waivers.note(rule(replay.now))
  return true
}
