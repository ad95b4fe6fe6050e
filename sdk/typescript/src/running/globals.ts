// Gives the application's code in an exact run a repeatable Date, Math.random and crypto.randomUUID, and stops its fetch.
// That follows the run and not the program's edition, so a replay sees the same kind of values on each release.

import nodeCrypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import type { Fn } from '../wire/messages.js'
import { callerOf, type Source } from './caller.js'
import { exactRun } from './context.js'
import { fractionOf, uuidOf } from './draws.js'
import type { Run } from './run.js'
import { stopFetch, warnOfBundle } from './slips.js'

/** A call in the code of an exact run. */
export interface Call {
  run: Run
  caller: Source
  self: unknown
  callee: Fn
}

function noteCaller(run: Run, callee: Fn): Source {
  const caller = callerOf(callee)
  if (caller === 'bundle') warnOfBundle(run)
  return caller
}

const wrappers = new WeakSet<object>()

/** Wraps a function unless it is wrapped. In an exact run it returns the result of `instead`, unless that is undefined. */
export function intercept(owner: object | undefined, name: string, instead: (call: Call) => unknown): void {
  const original: unknown = owner && Reflect.get(owner, name)
  if (typeof original !== 'function' || wrappers.has(original)) return
  function wrapper(this: unknown, ...args: unknown[]): unknown {
    const run = exactRun()
    return (run && instead({ run, caller: noteCaller(run, wrapper), self: this, callee: wrapper })) ?? Reflect.apply(original as Fn, this, args)
  }
  Object.defineProperties(wrapper, { name: { value: original.name }, length: { value: original.length } })
  wrappers.add(Object.setPrototypeOf(wrapper, original)) // a mock keeps its members
  if (Reflect.set(owner!, name, wrapper) && (owner === nodeCrypto || owner === process)) syncBuiltinESMExports()
}

/** Returns the time that a caller gets, or undefined for that of the machine. */
function timeFor({ run, caller }: Pick<Call, 'run' | 'caller'>): number | undefined {
  if (caller === 'application') return run.replay!.readClock()
  return caller === 'library' ? run.link.slips?.movedClock(run) : undefined
}

/** Returns a Date for which the present time is that of timeFor. */
function dateFor(caller: Source, original: DateConstructor): DateConstructor {
  const present = (): number => {
    const run = exactRun()
    return (run && timeFor({ run, caller })) ?? original.now()
  }
  const proxy: DateConstructor = new Proxy(original, {
    apply: () => new original(present()).toString(),
    construct: (_, args, subclass) => Reflect.construct(original, args.length > 0 ? args : [present()], subclass === proxy ? original : subclass),
  })
  return proxy
}

const setDate = (value: unknown): void => void Reflect.defineProperty(globalThis, 'Date', { value, writable: true, configurable: true })

/** The global becomes a getter, so that all other code keeps the very same class: ORMs and validators compare types with it. */
function interceptDate(): void {
  if (wrappers.has(Object.getOwnPropertyDescriptor(globalThis, 'Date')?.get ?? {})) return
  const original = Date
  const [ofApplication, ofLibraries] = [dateFor('application', original), dateFor('library', original)]
  function get(): DateConstructor {
    const run = exactRun()
    if (!run) return original
    const caller = noteCaller(run, get)
    if (caller === 'application') return ofApplication
    return caller === 'library' && run.link.slips ? ofLibraries : original
  }
  wrappers.add(get)
  Reflect.defineProperty(globalThis, 'Date', { get, set: setDate, configurable: true })
}

// Each function draws under its own name, so its calls shift no other values.
const random = ({ run, caller }: Call): unknown => (caller === 'application' ? fractionOf(run.replay!.draw('Math.random')) : undefined)
const uuid = ({ run, caller }: Call): unknown => (caller === 'application' ? uuidOf(run.replay!.draw('crypto.randomUUID')) : undefined)
const fetching = ({ run, caller, callee }: Call): unknown => (caller === 'application' ? stopFetch(run) : run.link.slips?.noteNetwork(run, callee))

export function interceptFunctions(): void {
  intercept(Date, 'now', timeFor)
  intercept(Math, 'random', random)
  intercept(globalThis.crypto, 'randomUUID', uuid)
  intercept(nodeCrypto, 'randomUUID', uuid)
  intercept(globalThis, 'fetch', fetching)
}

/**
 * The mock timers of node:test cannot replace a getter, so under that runner Date is one only while an attempt needs it. Other
 * programs keep the getter, since each change discards optimized code.
 */
const attemptsInTest = new Set<Run>()
let isUnderTest: boolean | undefined

/** Is called before each attempt of an exact run, since a tracer or a test may have replaced a global. */
export function interceptGlobals(run: Run): void {
  isUnderTest ??= String(Reflect.get(process, 'moduleLoadList')).includes('test_runner/harness')
  if (isUnderTest) attemptsInTest.add(run)
  interceptDate()
  interceptFunctions()
}

/** Is called after each attempt. */
export function releaseGlobals(run: Run): void {
  if (attemptsInTest.delete(run) && attemptsInTest.size === 0) setDate(Date)
}
