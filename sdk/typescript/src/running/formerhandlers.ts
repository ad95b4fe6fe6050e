// Keeps an open run in the branches that it has taken under Pawl 0.10, whose `instanceof Failure` also matched bugs and Pawl's errors.

import { narrowFailures } from '../values/storedtexts.js'
import { formerHandlers } from '../wire/errors.js'
import { adopts } from './adoption.js'
import { repeatedRun } from './context.js'

function caughtAll(): boolean {
  const run = repeatedRun()
  return !!run?.replay && !adopts(run, narrowFailures)
}

/** Is called before each attempt of a workflow. */
export function keepFormerHandlers(): void {
  formerHandlers.caughtAll = caughtAll
}
