// Declares workflows. Their waits are in waits.ts.

import { methodOf } from './actor.js'
import { attach, type Invocation } from './calls.js'
import { watchRaces } from './races.js'
import { request } from './request.js'
import { redoRun, type RedoChoices, type RedoPlan } from './redo.js'
import { pageOf, type RunPage, type RunPageFilter } from './runpages.js'
import { operate, runsOf, stepsOf, type RunFilter, type RunInfo, type StepInfo } from './runs.js'
import { Backoff } from '../running/backoff.js'
import { noteDefinition } from '../running/caller.js'
import { context } from '../running/context.js'
import { Limit } from '../running/limit.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import type { Schema } from '../values/shape.js'
import type { ErrorClass } from '../values/thrown.js'
import { noteDefined } from '../wire/edition.js'
import { Failure, inherits, rejectMinified } from '../wire/errors.js'
import { seconds, text, workflowMethod, type Duration, type Fn } from '../wire/messages.js'
import { isMinified } from '../wire/minified.js'

/** The options of `workflow`. */
export interface WorkflowOptions {
  /**
   * Parks a run, with its results and undos, after an unexpected exception and at each difference between a replay and the record.
   *
   * Deprecated: declare `edition(3)`, in which every workflow is checked.
   */
  checked?: boolean
  /**
   * The classes of the exceptions that are refusals of its actions, besides Failures, such as the card error of a payment client. The
   * function gets such an exception with its nearest listed class, its message, its causes and its fields that are data, the first time
   * and in a replay. One with the status 408, 429 or 5xx is no refusal.
   */
  errors?: readonly ErrorClass[]
  /** How long an ended run keeps its id and its result. Default: 7 days. */
  keep?: Duration
  /** A validator of the input, such as a schema of Zod. The function gets the input as the validator has parsed it the first time. */
  input?: Schema
  /** A policy for retries of the function as a whole. Each action has its own. */
  retried?: Backoff
  /** Limits the runs whose code runs. */
  limit?: Limit
  /**
   * Bounds the open runs, by `atOnce` and `each`: `limit('refunds', { share: 'tenant', each: 3 })`. A run has its place until the run and
   * its undos have ended, also while it sleeps or is parked. Further runs wait on disk.
   */
  limitRuns?: Limit
  /**
   * Parks a run that has undos after an unexpected exception, and holds them.
   *
   * Deprecated: declare `edition(3)`, which does that for every workflow.
   */
  parkOnPanic?: boolean
  /**
   * The former names of actions, sleeps, delegates and named calls, by their present ones. A run keeps the name and the result that it has
   * recorded. If the names have ids, end both with a star.
   */
  was?: Record<string, string>
}

/**
 * The run of a workflow with one id. It is a method for `start`, `tell`, `delegate`, `schedule`, `undo`, `tail` and `outbox`, and
 * an actor for `offer`, `answer` and `cancel`. Calling it starts the run and waits for the result.
 */
export type WorkflowRef<I, O> = (...input: undefined extends I ? [input?: I] : [input: I]) => Promise<O>

/** The third argument of a workflow's function. The task of a shared queue passes it first to `actOn`, `act` or `transact`. */
export class WorkflowRun {
  readonly #run: Run

  /** @internal */
  constructor(run: Run) {
    this.#run = run
  }

  /** @internal Runs code as a part of this run, in whichever context a queue has called the task. */
  enter<T>(code: () => T): T {
    const run = this.#run
    if (run.replay) run.replay.named = true
    return context.getStore()?.run === run ? code() : context.run({ run, labels: run.message.labels }, code)
  }
}

/** The result of `workflow`. */
export class Workflow<I = any, O = unknown> {
  /** @internal Undefined if another process hosts the workflow. */
  readonly code: Fn | undefined
  /** @internal */
  readonly options: WorkflowOptions
  /** @internal The file that defines the function. */
  readonly file: string | undefined

  /** @internal */
  constructor(readonly name: string, code: Fn | undefined, options: WorkflowOptions, file?: string) {
    this.code = code
    this.options = options
    this.file = file
  }

  /** Refers to the run with this id: `await start(trial.ref('ann'), input)`. */
  ref(id: string): WorkflowRef<I, O> {
    return methodOf([this.name, text('the id of a run', id)], workflowMethod) as WorkflowRef<I, O>
  }

  /** Lists runs, the last changed first: `await order.runs({ labels: { customer: 'ann' }, at: 'ship' })`. */
  runs(filter: RunFilter = {}): Promise<RunInfo[]> {
    return runsOf(this.name, filter)
  }

  /**
   * Returns one page of `runs`: `await order.page({ labels: { customer: 'ann' }, limit: 20, cursor })`. A page ends early after 4 MiB. A run
   * that changes between two pages moves to the first page. It throws `bad_payload` for a malformed cursor.
   */
  page<Input = I>(filter: RunPageFilter = {}): Promise<RunPage<Input, O>> {
    // With I in the result, a workflow would no longer be assignable to one with a narrower input.
    return pageOf(this.name, filter, this.options.input) as Promise<RunPage<Input, O>>
  }

  /** Returns the steps of a run in the order of their beginnings. It throws `not_found` if there is no such run. */
  steps(id: string): Promise<StepInfo[]> {
    return stepsOf(this.name, id)
  }

  /** Resolves when a run has ended, and so have its undos and those of its children. It throws `parked` if the run or one of the undos waits for an operator. */
  waitUndos(id: string): Promise<void> {
    return operate('undos', { workflow: this.name, id: text('the id of a run', id) }, () => {})
  }

  /** Returns what `redo` would do, and changes nothing. Pass the plan to `redo` for the choices to count. */
  planRedo(id: string, from = '', choices?: RedoChoices): Promise<RedoPlan> {
    return redoRun(this.name, id, { ...choices, from, dry_run: true })
  }

  /**
   * Lets a waiting, parked or failed run repeat its steps from one on, and returns what it has done. Without a step the run is
   * replayed, and continues where it is. With a plan, any other redo is refused.
   */
  redo(id: string, from = '', plan?: RedoPlan): Promise<RedoPlan> {
    return redoRun(this.name, id, { ...plan?.choices, from, digest: plan?.digest ?? '' })
  }

  /** Refers to the run with this id, and does not start one. If there is none, its `result()` and `status()` throw `not_found`. */
  attach(id: string): Promise<Invocation<O>> {
    return request({ op: 'find', to: [this.name, text('the id of a run', id)], method: workflowMethod }, found => attach<O>(found as string))
  }
}

/**
 * Declares a workflow: a function that may wait for months. It gets the input, the id of its run, and the run. Pass the result to `serve`.
 *
 * The id of a run is its idempotency key. While the run is open, and for 7 days after its end, a start with that id finds
 * the run, whatever its input.
 *
 * For a wait of over two minutes, a run goes to disk: its promises never settle, so no `catch` or `finally` runs. When the wait
 * is over, the function runs again from its top, and gets the recorded results in their first order. So it must use the network
 * only in actions, take times and random values from `now`, `random` and `uuid`, keep its state in local variables, and wait with
 * `sleep` instead of `setTimeout`. Its calls and tells happen once.
 */
export function workflow<I = void, O = void>(name: string, code: (input: I, id: string, run: WorkflowRun) => O, options?: WorkflowOptions): Workflow<I, Awaited<O>>
/** Declares a workflow that another process hosts, in any language: `workflow<string, Plan>('trial')`. */
export function workflow<I = any, O = unknown>(name: string): Workflow<I, O>
export function workflow(name: string, ...rest: [code?: Fn, options?: WorkflowOptions]): Workflow {
  text('the name of a workflow', name)
  const [code, { keep, input, retried, limit, limitRuns, parkOnPanic, checked, errors, was, ...unknown } = {}] = rest
  const mistake = (what: string) => new TypeError(`the workflow ${name} ${what}`)
  if (rest.length > 0 && typeof code !== 'function') throw mistake('needs a function: write workflow(name, async input => { ... }, options)')
  for (const other in unknown) throw mistake(`has the option ${other}: use keep, input, retried, limit, limitRuns, parkOnPanic, checked, errors and was`)
  if (keep !== undefined && seconds(keep) <= 0) throw mistake(`must keep its runs for a positive time, not ${keep}`)
  if (input !== undefined && !input?.['~standard']?.validate) throw mistake('needs a Standard Schema as its option input, such as one of Zod')
  if (retried !== undefined && !(retried instanceof Backoff)) throw mistake('needs a policy as its option retried: write backoff({ attempts: 5 })')
  if (limit !== undefined && !(limit instanceof Limit)) throw mistake('needs a limit as its option limit: write limit(name, { atOnce: 10 })')
  if (limitRuns !== undefined && !(limitRuns instanceof Limit)) throw mistake('needs a limit as its option limitRuns: write limit(name, { atOnce: 10 })')
  if (errors !== undefined && !(Array.isArray(errors) && errors.every(c => typeof c === 'function' && c.prototype))) throw mistake('needs classes as its option errors: write errors: [CardError]')
  if (was !== undefined && !(was && typeof was === 'object' && Object.values(was).every(old => typeof old === 'string'))) throw mistake(`needs names as its option was: write was: { collect: 'charge' }`)
  const twin = errors?.find(c => errors.some(other => other !== c && other.name === c.name))
  if (twin) throw mistake(`has two classes with the name ${twin.name} in its option errors: catch one of them in its action, and throw a Failure`)
  const minified = errors?.find(c => !inherits(c.prototype, Failure) && isMinified(c, Error))
  if (minified) rejectMinified(mistake(`lists a class that a minifier has named "${minified.name}", and the next build may rename it: build with keepNames, or catch the exception in its action, and throw a Failure`).message)
  if (code) {
    noteDefined(`the workflow ${name}`)
    watchRaces()
  }
  return new Workflow(name, code, { keep, input, retried, limit, limitRuns, parkOnPanic, checked, errors, was }, code && noteDefinition(workflow))
}

/** @internal Returns the `this` of a workflow's function, which refuses every use. */
export function noFields(name: string): object {
  const refuse = (): never => {
    throw misuse('bad_method', `the workflow ${name} uses this, but a workflow has no fields: keep its state in local variables or in an actor that it calls, and write act(name, ...) without this`)
  }
  return new Proxy({}, { get: refuse, set: refuse })
}
