// Tells the places apart at which a run asks for one patch. A place is a call stack, so a helper is no place.

import type { Fn } from '../wire/messages.js'
import type { Run } from './run.js'

interface Frame {
  line: string // with its file
  column: string | undefined // absent for a function that awaits, whose frame has the column of the await and not of the call
}

/** Calls the function of a workflow. This frame ends the application's part of each stack. */
export async function callWorkflow(code: Fn, self: unknown, ...args: unknown[]): Promise<unknown> {
  return await code.apply(self, args)
}

/** Returns the stack of the caller of a function. */
function framesBelow(top: Fn): Frame[] {
  const holder: { stack?: unknown } = {}
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 64
  Error.captureStackTrace(holder, top)
  Error.stackTraceLimit = stackTraceLimit
  return [...String(holder.stack).matchAll(/^\s+at (async )?(?:.*\()?(.+:\d+):(\d+)\)?$/gm)]
    .map(([, awaits, line, column]) => ({ line: line!, column: awaits ? undefined : column }))
    .filter(frame => !frame.line.startsWith('node:'))
}

let bottom: Frame
void callWorkflow(function probe(): void {
  bottom = framesBelow(probe)[0]!
}, undefined)

const isSame = (a: Frame, b: Frame): boolean => a.line === b.line && (!a.column || !b.column || a.column === b.column)

/** After an await, a stack lacks the functions that have returned the promise without awaiting it. */
function isPartOf(short: Frame[], long: Frame[]): boolean {
  let found = 0
  for (const frame of long) if (found < short.length && isSame(frame, short[found]!)) found++
  return found === short.length
}

const firstPlaces = new WeakMap<Run, Map<string, Frame[]>>()

/** Returns the field `stack` for a call of top: empty at the place that has asked for the name first. */
export function stackOf(run: Run, name: string, top: Fn): string {
  const all = framesBelow(top)
  const end = all.findIndex(frame => isSame(frame, bottom))
  const frames = end < 0 ? all : all.slice(0, end)
  const places = firstPlaces.get(run) ?? new Map<string, Frame[]>()
  if (!places.has(name)) firstPlaces.set(run, places.set(name, frames))
  const first = places.get(name)!
  return isPartOf(frames, first) || isPartOf(first, frames) ? '' : 'other'
}
