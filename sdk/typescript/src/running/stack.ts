// Tells the places apart at which a run asks for one patch. A place is a call stack, so a helper is no place.

import type { Fn } from '../wire/messages.js'
import type { Run } from './run.js'

/** Calls the function of a workflow. Until its first await, the frames below this one are on the stack too. */
export function callWorkflow(code: Fn, self: unknown, ...args: unknown[]): unknown {
  return code.apply(self, args)
}

/** Returns the places in the stack of the caller of a function. */
function framesBelow(top: Fn): string[] {
  const holder: { stack?: unknown } = {}
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 64
  Error.captureStackTrace(holder, top)
  Error.stackTraceLimit = stackTraceLimit
  return [...String(holder.stack).matchAll(/^\s+at (?:async )?(?:.*\()?(.+:\d+:\d+)\)?$/gm)].map(([, place]) => place!).filter(place => !place.startsWith('node:'))
}

const bottom = callWorkflow(function probe(): unknown {
  return framesBelow(probe)[0]
}, undefined)

const firstPlaces = new WeakMap<Run, Map<string, string[]>>()

/** Returns the member stack for a call of top: empty at the place that has asked for the name first. */
export function stackOf(run: Run, name: string, top: Fn): string {
  const frames = framesBelow(top)
  const places = firstPlaces.get(run) ?? new Map<string, string[]>()
  const end = frames.indexOf(bottom as string)
  if (!places.has(name)) firstPlaces.set(run, places.set(name, end < 0 ? frames : frames.slice(0, end)))
  return places.get(name)!.every((frame, i) => frame === frames[i]) ? '' : 'other'
}
