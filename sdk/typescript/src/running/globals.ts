// Gives the application's code in a workflow a repeatable Date, Temporal.Now, Math.random and crypto.randomUUID, and stops its fetch.
// clocks.ts says which code that is.

import nodeCrypto from 'node:crypto'
import nodeModule from 'node:module'
import type { Fn } from '../wire/messages.js'
import { hasNodeTest } from '../wire/runners.js'
import { callerOf, type Source } from './caller.js'
import { getsDraws, getsTime, recordReach, warnOfMachineValue } from './clocks.js'
import { repeatedRun } from './context.js'
import { useOfDate } from './dateuse.js'
import { fractionOf, uuidOf } from './draws.js'
import { keepFormerHandlers } from './formerhandlers.js'
import type { Run } from './run.js'
import { stopFetch, stopsRequest } from './slips.js'

/** A call in the code of a workflow. */
export interface Call {
  run: Run
  caller: Source
  self: unknown
  args: unknown[]
  callee: Fn
}

const wrappers = new WeakSet<object>()
let httpModules: object[] | undefined // the first run of a workflow loads them

function updateImports(): void {
  try {
    nodeModule.syncBuiltinESMExports()
  } catch {
    // Deno 2.7 has not implemented it, so named imports keep the original functions there.
  }
}

/** Wraps a function unless it is wrapped. In a workflow it returns the result of `instead`, unless that is undefined. */
export function intercept(owner: object | undefined, name: string, instead: (call: Call) => unknown): void {
  const original: unknown = owner && Reflect.get(owner, name)
  if (typeof original !== 'function' || wrappers.has(original)) return
  function wrapper(this: unknown, ...args: unknown[]): unknown {
    const run = repeatedRun()
    return (run && instead({ run, caller: callerOf(wrapper), self: this, args, callee: wrapper })) ?? Reflect.apply(original as Fn, this, args)
  }
  Object.defineProperties(wrapper, { name: { value: original.name }, length: { value: original.length } })
  wrappers.add(Object.setPrototypeOf(wrapper, original)) // a mock keeps its fields
  if (Reflect.set(owner!, name, wrapper) && (owner === nodeCrypto || owner === process || httpModules?.includes(owner!))) updateImports()
}

/** Returns the time that a caller gets, or undefined for that of the machine. */
function timeFor({ run, caller }: Pick<Call, 'run' | 'caller'>): number | undefined {
  if (getsTime(run, caller)) return run.replay!.readClock()
  warnOfMachineValue(run, caller)
  return undefined
}

const isOwn = (caller: Source): boolean => caller === 'node' || caller === 'pawl'

/** Returns a Date for which the present time is that of timeFor. */
function dateFor(caller: Source, original: DateConstructor): DateConstructor {
  const present = (): number => {
    const run = repeatedRun()
    return (run && timeFor({ run, caller })) ?? original.now()
  }
  const apply = (): string => new original(present()).toString()
  const construct = (_: unknown, args: unknown[], subclass: Function): object =>
    Reflect.construct(original, args.length > 0 ? args : [present()], subclass === proxy ? original : subclass)
  const proxy: DateConstructor = new Proxy<DateConstructor>(original, { apply, construct })
  return proxy
}

const setDate = (value: unknown): void => void Reflect.defineProperty(globalThis, 'Date', { value, writable: true, configurable: true })

/** The global becomes a getter, so that all other code keeps the very same class: ORMs and validators compare types with it. */
function interceptDate(): void {
  if (wrappers.has(Object.getOwnPropertyDescriptor(globalThis, 'Date')?.get ?? {})) return
  const original = Date
  const proxies: Partial<Record<Source, DateConstructor>> = {}
  const proxyFor = (caller: Source) => (proxies[caller] ??= dateFor(caller, original))
  function get(): DateConstructor {
    const run = repeatedRun()
    if (!run) return original
    const caller = callerOf(get)
    if (caller === 'application') return proxyFor(caller)
    if (isOwn(caller)) return original
    if (getsTime(run, caller)) return useOfDate(get) === 'comparison' ? original : proxyFor(caller)
    if (caller !== 'library' && useOfDate(get) === 'clock') warnOfMachineValue(run, caller)
    return original
  }
  wrappers.add(get)
  Reflect.defineProperty(globalThis, 'Date', { get, set: setDate, configurable: true })
}

function instantFor(call: Call): Temporal.Instant | undefined {
  const time = timeFor(call)
  return time === undefined ? undefined : Temporal.Instant.fromEpochMilliseconds(time)
}

function zonedTimeFor(call: Call): Temporal.ZonedDateTime | undefined {
  const [zone = Temporal.Now.timeZoneId()] = call.args
  return instantFor(call)?.toZonedDateTimeISO(zone as Temporal.TimeZoneLike)
}

/** Temporal.Now reads the machine's clock without Date. Some runtimes, and some builds of Node, have no Temporal. */
function interceptTemporal(): void {
  const now = globalThis.Temporal?.Now
  intercept(now, 'instant', instantFor)
  intercept(now, 'zonedDateTimeISO', zonedTimeFor)
  intercept(now, 'plainDateTimeISO', call => zonedTimeFor(call)?.toPlainDateTime())
  intercept(now, 'plainDateISO', call => zonedTimeFor(call)?.toPlainDate())
  intercept(now, 'plainTimeISO', call => zonedTimeFor(call)?.toPlainTime())
}

/** Each function draws under its own name, so its calls shift no other values. */
const drawing = (name: string, valueOf: (bytes: Buffer) => unknown) => ({ run, caller }: Call): unknown =>
  getsDraws(run, caller) ? valueOf(run.replay!.draw(name)) : warnOfMachineValue(run, caller)

const random = drawing('Math.random', fractionOf)
const uuid = drawing('crypto.randomUUID', uuidOf)

function isStopped({ run, callee }: Call): boolean {
  run.link.slips?.noteNetwork(run, callee)
  return !run.link.slips && stopsRequest(run, callee)
}

/** A stopped request never gets a socket. An exception could end the process, if nothing awaits the library. */
const requesting = (call: Call): unknown => (isStopped(call) ? new (process.getBuiltinModule('node:http').ClientRequest)({ createConnection: () => undefined }) : undefined)

/** A fetch in a bundle may be that of a tracer, and an installed package is not the user's to change. */
function fetching(call: Call): unknown {
  if (call.caller === 'application') return stopFetch(call.run)
  return isStopped(call) ? new Promise(() => {}) : undefined
}

function interceptRequests(): void {
  httpModules ??= [process.getBuiltinModule('node:http'), process.getBuiltinModule('node:https')]
  for (const module of httpModules) for (const name of ['request', 'get']) intercept(module, name, requesting)
}

function interceptFunctions(): void {
  intercept(Date, 'now', timeFor)
  interceptTemporal()
  intercept(Math, 'random', random)
  intercept(globalThis.crypto, 'randomUUID', uuid)
  intercept(nodeCrypto, 'randomUUID', uuid)
  intercept(globalThis, 'fetch', fetching)
}

interceptFunctions() // at the import, before a module of the application can keep a reference to one

/**
 * The mock timers of node:test cannot replace a getter, so under that runner Date is one only while an attempt needs it. Other
 * programs keep the getter, since each change discards optimized code.
 */
const attemptsInTest = new Set<Run>()
let isUnderTest: boolean | undefined

/** Is called before each attempt of a workflow, since a tracer or a test may have replaced a global. */
export function interceptGlobals(run: Run): void {
  isUnderTest ??= hasNodeTest()
  if (isUnderTest) attemptsInTest.add(run)
  recordReach(run)
  keepFormerHandlers()
  interceptDate()
  interceptFunctions()
  interceptRequests()
}

/** Is called after each attempt. */
export function releaseGlobals(run: Run): void {
  if (attemptsInTest.delete(run) && attemptsInTest.size === 0) setDate(Date)
}
