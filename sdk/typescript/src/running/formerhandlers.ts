// Keeps an open run in the branches that it has taken under Pawl 0.10, whose `instanceof Failure` also matched bugs and Pawl's errors.
//
// A run records its time when its code first tests such an error under this release. The tests of a replay before that time were made
// under the earlier one. A run without such a test records nothing.

import { narrowFailures } from '../values/storedtexts.js'
import { formerHandlers } from '../wire/errors.js'
import { repeatedRun } from './context.js'

function caughtAll(): boolean {
  const run = repeatedRun()
  if (!run?.replay) return false
  const { replay, waivers } = run
  if (waivers.behind(narrowFailures('')).some(since => Number(since) <= replay.now)) return false
  if (replay.replays || replay.caughtAllAt === replay.now) { // the record could not tell two errors of one moment apart
    replay.caughtAllAt = replay.now
    return true
  }
  waivers.note(narrowFailures(replay.now))
  return false
}

/** Is called before each attempt of a workflow. */
export function keepFormerHandlers(): void {
  formerHandlers.caughtAll = caughtAll
}
