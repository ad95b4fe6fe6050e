// A slip is code of a workflow that can behave differently in a replay. This file reports them.

import { allowedSlip } from '../values/storedtexts.js'
import { logOnce } from '../wire/logging.js'
import type { Fn } from '../wire/messages.js'
import { callersOf, deepStack, isApplication, originOf, textOfFile } from './caller.js'
import { repeatedRun, unrepeated } from './context.js'
import { at, placeOf } from './place.js'
import type { Run } from './run.js'

const ignoreComment = /(\/\/|\/\*)\s*pawl:ignore[\s:]+(?!\*\/)\S/
const ignoredPlaces = new Map<string, boolean>()

/** Reports whether the line of a place, or a comment on the line above, has pawl:ignore with a reason. */
function isIgnored(place: string): boolean {
  if (!ignoredPlaces.has(place)) {
    const colon = place.lastIndexOf(':')
    const [lines, n] = [textOfFile(place.slice(0, colon)).split('\n'), Number(place.slice(colon + 1))]
    ignoredPlaces.set(place, ignoreComment.test(lines[n - 1] ?? '') || lines[n - 2]?.trimStart().search(ignoreComment) === 0)
  }
  return ignoredPlaces.get(place)!
}

/** Returns the text that names a slip with its place, or undefined if the slip is ignored. */
function textOfSlip(run: Run, deed: string, remedy: string, stack: Error): string | undefined {
  const place = placeOf(stack)
  if (place && isIgnored(place)) return undefined
  return `${run.name} ${deed} outside of an action${at(stack)}, and each replay does so again: ${remedy}. If that is harmless, add the comment "pawl:ignore" with a reason`
}

/** Names a slip. In `explore` that parks the run, which fails the test. Otherwise it is a warning. */
export function reportSlip(run: Run, deed: string, remedy: string, stack: Error = deepStack()): void {
  unrepeated(() => {
    const text = textOfSlip(run, deed, remedy, stack)
    if (text && run.link.where) void run.park(text)
    else if (text) logOnce('warn', text)
  })
}

/** Parks the run for a slip of the application's own code, and reports whether it has done so. */
function stopSlip(run: Run, deed: string, remedy: string): boolean {
  return unrepeated(() => {
    const text = textOfSlip(run, deed, remedy, deepStack())
    if (!text || run.waivers.passes(allowedSlip(deed))) return false
    void run.park(`${text}. Then resume the run, or resume it with --accept recorded to continue with the code as it is`)
    return true
  })
}

/** Is called by an async hook for each new timer. A timer that an earlier attempt has passed only delays the replay, so it stops no open run. */
export function noteTimer(hook: Fn): void {
  const run = repeatedRun()
  const caller = run && callersOf(hook)[0]
  if (!run || !isApplication(caller)) return
  const isSure = caller === 'application' && !run.link.where && !run.replay!.replays
  ;(isSure ? stopSlip : reportSlip)(run, 'starts a timer', 'wait with sleep')
}

/** Parks a run whose code calls fetch. */
export function stopFetch(run: Run): Promise<never> {
  return run.park(`${run.name} calls fetch outside of an action${at(deepStack())}, so each replay would send the request again. It was not sent: move the call into an action, and resume the run`)
}

/**
 * Examines a request that the application sends or awaits through a library, and reports whether it must not be sent. A tracer's own
 * export has no such origin, except in a bundle. A library that is only called may be a logger, which must not stop a run.
 */
export function stopsRequest(run: Run, callee: Fn): boolean {
  const [origin, deed, remedy] = [originOf(callee), 'uses the network', 'move that into an action']
  if (origin?.source === 'application' && !origin.mayLog) return stopSlip(run, deed, remedy)
  if (isApplication(origin?.source) || origin?.source === 'bundle') reportSlip(run, deed, remedy)
  return false
}
