// Declares workflows. Their waits are in waits.ts.

import { methodOf } from './actor.js'
import { attach, type Invocation } from './calls.js'
import { watchRaces } from './races.js'
import { request } from './request.js'
import { redoRun, type RedoChoices, type RedoPlan } from './redo.js'
import { pageOf, type RunPage, type RunPageFilter } from './runpages.js'
import { operate, runsOf, stepsOf, type RunFilter, type RunInfo, type StepInfo } from './runs.js'
import { Backoff, noteDefined } from '../running/backoff.js'
import { noteDefinition } from '../running/caller.js'
import { context } from '../running/context.js'
import { Limit } from '../running/limit.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import type { Schema } from '../values/shape.js'
import type { ErrorClass } from '../values/thrown.js'
import { Failure, inherits } from '../wire/errors.js'
import { seconds, text, workflowMethod, type Duration, type Fn } from '../wire/messages.js'
import { isMinified } from '../wire/minified.js'

/** The options of `workflow`. */
export interface WorkflowOptions {
  /**
   * A library's error classes that count as declared (non-retryable) errors, like `Failure`: `errors: [Stripe.errors.StripeCardError]`. If
   * an action throws one, Pawl does not retry, and your workflow can catch it. An error with the HTTP status 408, 429 or 5xx is still
   * retried.
   *
   * The workflow gets an instance of the nearest listed class, with the message, the causes and the fields that are data. It gets the same
   * in each replay.
   */
  errors?: readonly ErrorClass[]
  /**
   * How long Pawl keeps an ended run's result. During that time, a start with the same id finds that run instead of starting a new one.
   * Default: 7 days.
   */
  keep?: Duration
  /** A schema of the input, such as one from Zod. The function gets the parsed input. Pawl records that value, so a replay gets the same one. */
  input?: Schema
  /** The retry policy for the workflow function as a whole. It does not apply to actions, which each have their own policy. */
  retried?: Backoff
  /** Limits the runs that are executing code. To also count runs that are sleeping or parked, use `limitRuns`. */
  limit?: Limit
  /**
   * Limits the number of open runs, by `atOnce` and `each`. `limit('refunds', { share: 'tenant', each: 3 })` allows three for each tenant.
   *
   * A run holds its concurrency slot until the run and its undos have ended, even while it sleeps or is parked. Further runs wait on disk.
   */
  limitRuns?: Limit
  /**
   * Declares renamed steps as `{ newName: 'oldName' }`, for actions, sleeps, children and named calls. Without it, renaming a step parks
   * the open runs that recorded the old name. With it, they keep the recorded name and result.
   *
   * If the names end in an id, end both with a star: `{ 'collect/*': 'charge/*' }`.
   */
  was?: Record<string, string>
}

/**
 * A reference to the workflow run with one id, from `order.ref(id)`. Call it to start the run and wait for its result.
 *
 * You can also pass it to `start`, `tell`, `delegate`, `schedule`, `undo`, `tail` and `outbox`, which start the run, and to `offer`,
 * `answer` and `cancel`, which address it.
 */
export type WorkflowRef<I, O> = ((...input: undefined extends I ? [input?: I] : [input: I]) => Promise<O>) & OfRun

declare const ofRun: unique symbol

/** Tells the type checker that a reference is that of a run, and no method. */
export interface OfRun {
  readonly [ofRun]: true
}

/**
 * The third argument of a workflow's function. You need it only inside a shared queue such as `p-queue`, which may run your task in another
 * run's async context. Pass it first there: `queue.add(() => actOn(run, 'charge', charge, order))`.
 */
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

/** A declared workflow, from `workflow`. Pass it to `serve`, start runs through `ref`, and inspect them with `runs` and `steps`. */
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

  /** Returns a reference to the run with this id, without starting it. Start it with `await start(trial.ref('ann'), input)`. */
  ref(id: string): WorkflowRef<I, O> {
    return methodOf([this.name, text('the id of a run', id)], workflowMethod) as WorkflowRef<I, O>
  }

  /**
   * Lists this workflow's runs, most recently changed first: `await order.runs({ labels: { customer: 'ann' }, at: 'ship' })`. The default
   * limit is 100; for more, see `page`.
   */
  runs(filter: RunFilter = {}): Promise<RunInfo[]> {
    return runsOf(this.name, filter)
  }

  /**
   * Lists this workflow's runs one page at a time: `await order.page({ labels: { customer: 'ann' }, limit: 20, cursor })`. Pass the page's
   * `next` as the following `cursor`.
   *
   * A page ends early after 4 MiB. A run that changes while you are paging moves to the first page. A malformed cursor throws
   * `bad_payload`.
   */
  page<Input = I>(filter: RunPageFilter = {}): Promise<RunPage<Input, O>> {
    // With I in the result, a workflow would no longer be assignable to one with a narrower input.
    return pageOf(this.name, filter, this.options.input) as Promise<RunPage<Input, O>>
  }

  /** Returns the steps of the run with this id, in the order in which they started. Throws `not_found` if there is no such run. */
  steps(id: string): Promise<StepInfo[]> {
    return stepsOf(this.name, id)
  }

  /**
   * Waits until the run, its undos and its children's undos have all ended. A failed run's `result()` can throw before its undos finish, so
   * call this before you check a refund. Throws `parked` if the run or an undo is waiting for an operator.
   */
  waitUndos(id: string): Promise<void> {
    return operate('undos', { workflow: this.name, id: text('the id of a run', id) }, () => {})
  }

  /** Previews `redo`: returns what would happen to each step, and changes nothing. To apply your `choices`, pass the returned plan to `redo`. */
  planRedo(id: string, from = '', choices?: RedoChoices): Promise<RedoPlan> {
    return redoRun(this.name, id, { ...choices, from, dry_run: true })
  }

  /**
   * Rewinds a waiting, parked or failed run, so that it repeats its steps starting at the step `from`. Returns what it did with each step.
   * Without `from`, the run is only replayed, and continues where it is.
   *
   * If you pass a plan from `planRedo`, Pawl rejects the redo unless it would do exactly what the plan says.
   */
  redo(id: string, from = '', plan?: RedoPlan): Promise<RedoPlan> {
    return redoRun(this.name, id, { ...plan?.choices, from, digest: plan?.digest ?? '' })
  }

  /**
   * Returns a handle to the existing run with this id, and never starts one. If there is no such run, the handle's `result()` and
   * `status()` throw `not_found`.
   */
  attach(id: string): Promise<Invocation<O>> {
    return request({ op: 'find', to: [this.name, text('the id of a run', id)], method: workflowMethod }, found => attach<O>(found as string))
  }
}

/**
 * Declares a workflow: an async function that survives crashes and can wait for months. Pass the result to `serve`, and start a run with
 * `start(order.ref(id), input)`.
 *
 * ```ts
 * const order = workflow('order', async (cents: number, id) => {
 *   await actOn('charge', charge, cents, undo(refund))
 *   if (!await receive<boolean>('packed')) throw new Failure('out of stock')
 * })
 * ```
 *
 * After a crash or a wait of over two minutes, Pawl replays the function from the top, and each completed step returns its recorded result,
 * in the original order. Calls and tells are not repeated. So the function must be deterministic:
 *
 * - Use the network only inside actions (`actOn`).
 * - Wait with `sleep`, not with `setTimeout`.
 * - Keep state in local variables.
 * - Take times and random values from `now`, `random` and `uuid`. `Date`, `Temporal.Now`, `Math.random` and `crypto.randomUUID` work too.
 *
 * When a waiting run leaves memory, its promises never settle, so no `catch` or `finally` runs at that point.
 *
 * If the function throws a `Failure`, the run fails and Pawl runs its undos. An undeclared error, such as a plain `Error`, is
 * treated as a bug: Pawl parks the run and undoes nothing until you deploy a fix.
 *
 * The run's id is its idempotency key. While the run is open, and by default for 7 days afterward, a start with that id finds the existing
 * run, whatever the input.
 */
export function workflow<I = void, O = void>(name: string, code: (input: I, id: string, run: WorkflowRun) => O, options?: WorkflowOptions): Workflow<I, Awaited<O>>
/**
 * Refers to a workflow that another process serves, in any language, so that you can start and inspect its runs:
 * `workflow<string, Plan>('trial')`.
 */
export function workflow<I = any, O = unknown>(name: string): Workflow<I, O>
export function workflow(name: string, ...rest: [code?: Fn, options?: WorkflowOptions]): Workflow {
  text('the name of a workflow', name)
  const [code, { keep, input, retried, limit, limitRuns, errors, was, ...unknown } = {}] = rest
  const mistake = (what: string) => new TypeError(`the workflow ${name} ${what}`)
  if (rest.length > 0 && typeof code !== 'function') throw mistake('needs a function: write workflow(name, async input => { ... }, options)')
  for (const other in unknown) throw mistake(`has no option ${other}: use keep, input, retried, limit, limitRuns, errors and was`)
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
  if (minified) throw mistake(`lists a class that a minifier has named "${minified.name}", and the next build may rename it: build with keepNames, or catch the exception in its action, and throw a Failure`)
  if (code) {
    noteDefined(`the workflow ${name}`)
    watchRaces()
  }
  return new Workflow(name, code, { keep, input, retried, limit, limitRuns, errors, was }, code && noteDefinition(workflow))
}

/** @internal Returns the `this` of a workflow's function, which refuses every use. */
export function noFields(name: string): object {
  const refuse = (): never => {
    throw misuse('bad_method', `the workflow ${name} uses this, but a workflow has no fields: keep its state in local variables or in an actor that it calls, and write act(name, ...) without this`)
  }
  return new Proxy({}, { get: refuse, set: refuse })
}
