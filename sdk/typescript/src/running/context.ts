// The method, action and labels of the code that runs. They follow the code through every await.

import { AsyncLocalStorage } from 'node:async_hooks'
import * as stored from '../values/storedtexts.js'
import { misuse } from './misuse.js'
import { runsOfActors, type Run } from './run.js'
import type { TimeLimit } from './timelimit.js'
import { logOnce } from '../wire/logging.js'
import { text, type Labels, type Description } from '../wire/messages.js'

/** @internal One attempt of an action. */
export interface Try {
  turn?: number // tells the attempts of an action apart
  key?: string
  token?: string // see tryToken
  saved?: unknown // the progress with which it begins
  limit: Pick<TimeLimit, 'signal' | 'progressed'>
  finishesUntilProgress?: boolean // it has the default timeout, which no longer bounds it once it saves progress
  finishes?: boolean // see Message
  hasReadKey?: boolean // its code has called actionKey
  listens?: boolean // its code has taken the signal
  closesUnless?: string // see Message
  inTransaction?: boolean // its code runs in an open transaction
  halves?: Map<string | undefined, string> // by log: the first half of the character with which its preview ends
  facts?: Partial<Description> // that a transaction or an agent adds to its ending
  // The adapter for agents sets these two.
  leave?: () => void // ends the action, whose code continues as code of the method
  continued?: Context // of the action under which the code runs now
}

/** @internal */
export interface Context {
  run?: Run
  origin?: Run // the method that started this code with outside
  originTry?: Try // the attempt that has done so
  action?: string
  try?: Try
  labels?: Labels
  cleansUp?: true // the code runs in cleanUp
  unrepeated?: true // see unrepeated
}

/** @internal */
export const context = new AsyncLocalStorage<Context>()

/** @internal Makes the calling code a part of its method, if its action allows that. */
export function leaveAction(): boolean {
  const c = context.getStore()
  if (!c?.try?.leave) return false
  c.try.leave()
  c.action = c.try = c.cleansUp = undefined
  return true
}

/** @internal Returns the run of the calling code, if it is part of a method. An action may only read. */
export function maybeRunning(what: string, onlyReads = false): Run | undefined {
  const c = context.getStore()
  if (c?.run?.inWorkflow && !c.action && mutes(c.run)) return c.run
  if (c?.run?.onDisk) throw misuse('ended', `${what} is used after ${c.run.name} has gone to disk. This happens when a workflow awaits a promise that is not Pawl's: wait with sleep, and do other work in act`)
  if (c?.run?.over || c?.run?.failed) throw misuse('ended', `${what} is used after the end of ${c.run.name}: await it in the method, or wrap background work in outside()`)
  if (c?.action && (leaveAction() || onlyReads)) return c.run
  if (c?.action) throw misuse('read_only', `${what} is used inside the action "${c.action}", which a replay or retry skips once its result is recorded: move the call out of the action, to after it returns`)
  if (c?.run?.replay?.wokenByOthers()) reportForeignWait(c.run)
  return c?.run
}

/** Parks the run, so the step that follows has no effect. */
function reportForeignWait(run: Run): void {
  const text = `${run.name} has waited for a promise that is not Pawl's, so a replay may repeat that work: do the work in an action. In the task of a shared queue, write actOn(run, name, ...) with the third argument of the workflow's function`
  if (!run.waivers.passes(stored.foreignPromise)) void run.park(`${text}. Then resume the run, or resume it with --accept recorded to continue with the code as it is`)
}

/** Counts a step that a workflow begins after its end, and reports whether the run is muted. */
function mutes(run: Run): boolean {
  if (run.over || run.failed) run.refusals++
  if (!run.muted) return false
  logOnce('error', `${run.name} catches the errors of its ended attempt in a loop, and is stopped: rethrow every error that your code does not expect`)
  if (!run.failed) run.goToDisk()
  return true
}

/** @internal Returns the run if the calling code is that of a workflow, and not of an action. */
export function callingWorkflow(): Run | undefined {
  const c = context.getStore()
  return c?.run?.inWorkflow && !c.action ? c.run : undefined
}

/** @internal Returns the run if the calling code is that of a workflow, and each replay repeats that code. */
export function repeatedRun(): Run | undefined {
  const c = context.getStore()
  return c?.run?.inWorkflow && !c.action && !c.unrepeated && !c.run.over ? c.run : undefined
}

/** @internal Runs code that only some attempts of a run come to, such as a hook. Its draws would shift the run's random values. So would Pawl's own, in a bundle. */
export function unrepeated<T>(code: () => T): T {
  return repeatedRun() ? context.run({ ...context.getStore(), unrepeated: true }, code) : code()
}

/** @internal */
export function running(what: string, advice = ''): Run {
  const run = maybeRunning(what)
  if (!run) throw misuse('not_in_method', `${what} works only in a method of an actor or in a workflow${advice}`)
  return run
}

/** @internal Returns the run of the calling workflow. `instead` is the advice for a method. */
export function runningWorkflow(what: string, instead: string): Run {
  const run = maybeRunning(what)
  if (!run) throw misuse('not_in_method', `${what} works only in a workflow: call it inside the function that you pass to workflow(...)`)
  if (!run.inWorkflow) throw misuse('bad_method', `${what} works only in a workflow, since ${run.name} would block its actor meanwhile: write a workflow, or ${instead}`)
  return run
}

/**
 * @internal Runs code as a part of the method that holds an actor. A shared queue or pool calls its tasks in the context
 * of whichever method has woken it, so the present context counts only if it is of this actor. Code that a failed
 * method has left behind keeps its context, and is refused.
 */
export function inMethodOf<T>(actor: object, what: string, code: () => T): T {
  const here = context.getStore()?.run
  if (here?.actor === actor && (!here.ended || here.failed)) return code()
  const [run, nested] = runsOfActors.get(actor) ?? []
  if (!run) throw misuse('ended', `${what} is used while no method of its actor runs: await it in the method`)
  if (nested) throw misuse('not_in_method', `${what} may belong to ${run.name} or to its nested call ${nested.name}: wrap the task in AsyncResource.bind`)
  return context.run({ run, labels: run.message.labels }, code)
}

/** Describes the running method or workflow. `current()` returns it. */
export interface Current {
  /** The actor or the workflow run, as `Type/id`. */
  actor: string
  method: string
  /** The id of the invocation, as `attach` takes it. */
  invocation: string
  step: number
  /** The number of this attempt of the method or workflow, not of an action. */
  attempt: number
  /**
   * The time for which a schedule or a delayed call was due, even if it runs late. Use it to pick the day of a daily report. A tail call
   * keeps it.
   */
  due?: Date
}

/** Returns the actor, method and invocation that are running, for example for your logs. Outside of methods and workflows it returns undefined. */
export function current(): Current | undefined {
  const m = context.getStore()?.run?.message
  return m && { actor: m.to.join('/'), method: m.method, invocation: m.inv, step: m.step, attempt: m.try, ...(m.due && { due: new Date(m.due) }) }
}

/**
 * Returns an `AbortSignal` that tells your code to stop. Pass it to requests in an action, or a timeout cannot end them:
 * `fetch(url, { signal: signal() })`.
 *
 * It is aborted when this attempt of the method no longer counts, for example after a lost connection to the engine. In an action it is
 * also aborted by a timeout, a cancellation, or a failure of the method. The last two do not interrupt an action with an undo, unless it is
 * long work: see `act`.
 */
export function signal(): AbortSignal {
  const own = context.getStore()?.try
  if (own) own.listens = true
  return signalForPawl()
}

/** @internal Is `signal`, but does not count as a use by the application's code. */
export function signalForPawl(): AbortSignal {
  const { run = running('signal'), try: own } = context.getStore() ?? {}
  return own ? own.limit.signal : run.signal(false)
}

/** @internal Returns the signal by which a run stops an attempt. */
export const interruptionOf = (run: Run, own: Try, cleansUp: true | undefined): AbortSignal => (own.finishes ? run.finishingSignal() : run.signal(!cleansUp))

/** @internal Reports whether the end of an attempt is whole although the attempt was told to stop, since its code cannot have noticed that. */
export const countsLate = (own: Try): boolean => !own.listens

/**
 * Runs code as if no method or workflow were running. Use it for background work that outlives a method, such as a timer, whose calls to
 * Pawl would otherwise throw `ended`.
 *
 * Pawl does not record this code. In a workflow it sees the machine's clock and may use `fetch`, and each replay runs it again.
 */
export function outside<T>(code: () => T): T {
  const { run, origin = run, try: own, originTry = own } = context.getStore() ?? {}
  return context.run({ origin, originTry }, code)
}

/** Returns a label that a caller set with `withLabel`, such as a tenant or `traceparent`, or undefined if there is none. */
export const label = (name: string): string | undefined => context.getStore()?.labels?.[name]

/**
 * Runs code with a label, which Pawl passes on to every call, run and action that the code causes:
 * `withLabel('tenant', 'acme', () => start(...))`. Read it there with `label`.
 */
export function withLabel<T>(name: string, value: string, code: () => T): T {
  const c = context.getStore()
  return context.run({ ...c, labels: { ...c?.labels, [text('the name of a label', name)]: String(value) } }, code)
}

/** @internal The time of an exploration. */
export const clock: { virtual?: string } = {}

/** @internal Returns the clock and the random values of the calling code, if they are the same in each attempt. */
export function steadyValues(): Run['replay' | 'clock'] {
  const c = context.getStore()
  return c?.action ? undefined : (c?.run?.replay ?? c?.run?.clock)
}

/**
 * Returns the current time in a way that is safe to replay or retry. In a workflow or a method, it is the time at which the run started or
 * the request became due, or at which its last action, call or wait ended. So it is the same in each attempt, and does not advance between
 * steps.
 *
 * In actions, read-only methods and clients, it is the machine's time, or the virtual time in `explore`.
 */
export const now = (): Date => new Date(steadyValues()?.now ?? clock.virtual ?? Date.now())

/**
 * Returns the time at which the engine accepted the request that this method runs, by the engine's clock. So an auction can count a bid that
 * arrived in time, however long the bid then waited for its turn. In a workflow it is the time of the start. Elsewhere it throws
 * `not_in_method`.
 */
export function arrived(): Date {
  const { message } = context.getStore()?.run ?? running('arrived')
  return new Date(message.arrived ?? message.now!)
}

/** What a hook of `around` is wrapping. `actor` is `Type/id`, and `name` is the name of the method or the action. */
export interface Operation {
  kind: 'method' | 'action' | 'call'
  actor: string
  name: string
}

/** Middleware for `around`. It must call `next` once, and return its result. */
export type Hook = (operation: Operation, next: () => Promise<unknown>) => Promise<unknown>

const hooks: Hook[] = []

/**
 * Adds middleware around every method, action and call of this process, for example for tracing or metrics. The hook that you add first is
 * the outermost.
 *
 * Hooks are not called for the steps that a workflow replays. When a waiting run leaves memory, `next` resolves to undefined.
 */
export const around = (hook: Hook): void => void hooks.push(hook)

/** @internal */
export function hooked(kind: Operation['kind'], to: string[], name: string, code: () => unknown): unknown {
  if (hooks.length === 0) return code()
  const run = callingWorkflow()
  if (kind === 'call' && run?.replay?.replays) return code()
  const inner = repeatedRun() ? () => context.run({ ...context.getStore(), unrepeated: undefined }, code) : code
  const from = (i: number): unknown => {
    if (i < hooks.length) return hooks[i]!({ kind, actor: to.join('/'), name }, async () => from(i + 1))
    return run ? untilEnd(run, inner) : code()
  }
  return unrepeated(() => from(0))
}

function untilEnd(run: Run, code: () => unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const open = (run.openHooks ??= new Set()).add(resolve)
    void Promise.resolve(code()).then(resolve, reject).then(() => open.delete(resolve))
  })
}
