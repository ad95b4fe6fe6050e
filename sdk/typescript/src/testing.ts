// Tests on the real engine, in memory and on virtual time. They work with every test runner.

import './index.js'
import { beginTest, endTest, installFixture } from './app/fixture.js'
import { KitLink } from './app/kitlink.js'
import { typeOf, type Servable } from './app/type.js'
import { exploration, fixture as installed } from './calls/process.js'
import { clock } from './running/context.js'
import type { Hosted } from './running/execution.js'
import { PawlError } from './wire/errors.js'
import { child, type Connection } from './wire/transport.js'
import { seconds, type Duration, type Message } from './wire/messages.js'

/** The options of `explore`. */
export interface ExploreOptions {
  /** The largest number of crashes to inject into one execution of the scenario. Default: 2. With 0, no crash is injected. */
  failures?: number
  /** The largest number of cancellations to inject into one execution. They hit the invocations that the scenario starts with `start`. Default: 0. */
  cancels?: number
  /**
   * The largest number of lost responses to inject into one execution: an action takes effect, but its attempt ends as if it had timed out.
   * Default: 0.
   *
   * For each lost response, `explore` also tests the case that the retry throws a declared error. So your scenario must accept an error for
   * which `outcomeUnknown` is true.
   */
  lostAnswers?: number
  /**
   * Makes every method leave memory, and run again later, whenever one of its actions has to wait. In production, that happens only in
   * classes with `actionsOnly`. A workflow always leaves memory at each wait.
   */
  rests?: boolean
  /** The largest number of executions of the scenario. Those with fewer crashes come first. Default: 2,000. */
  runs?: number
  /** Repeats only one failing execution, for debugging. Copy the value from the failure's message. */
  schedule?: number[]
  /**
   * The URL of a PostgreSQL database for tests, from whose outbox `explore` also delivers the rows of triggers and of plain SQL.
   * Call `advance()` before you check the effects of any row.
   */
  outbox?: string
}

/** The result of an `explore` that found no failure. */
export interface Report {
  /** How many times the scenario was executed. */
  runs: number
  /** False if the option `runs` stopped the search before it had covered every combination of crashes. */
  complete: boolean
}

let previous: Promise<unknown> = Promise.resolve()

/**
 * Tests your code against crashes. It runs the scenario once normally, then again with a crash at each possible point, and then with each
 * pair of crashes. Each execution starts with empty data, in memory and on virtual time.
 *
 * ```ts
 * await explore([order, refund], async () => {
 *   assert.equal(await order.ref('17')(2500), 'shipped')
 * })
 * ```
 *
 * If an execution fails, it throws an error with a timeline of what happened. The scenario runs many times, so reset your mocks at its top.
 *
 * It also replays each workflow after each step. If the workflow uses a timer, a thread or the network outside of an action,
 * the test fails with the file and line. To allow such a use, put the comment `pawl:ignore` and a reason on that line or the line above.
 */
export function explore(classes: Servable[], scenario: () => unknown, options: ExploreOptions = {}): Promise<Report> {
  const { failures = 2, cancels, runs = 2000, schedule } = options
  const flags = ['--explore', `--failures=${schedule ? 0 : failures}`, `--runs=${runs}`, ...(schedule ?? []).map(point => `--schedule=${point}`)]
  if (options.rests) flags.push('--rests')
  if (cancels) flags.push(`--cancels=${cancels}`)
  if (options.lostAnswers) flags.push(`--lost-answers=${options.lostAnswers}`)
  if (options.outbox) flags.push('--relay')
  const report = previous
    .then(() => new Promise<Report>((resolve, reject) => (exploration.link = new Exploration(flags, options.outbox ?? '', classes.map(typeOf), scenario, resolve, reject))))
    .finally(() => (exploration.link = clock.virtual = undefined))
  previous = report.catch(() => {})
  return report
}

/**
 * Moves virtual time forward, and waits for all tells and timers that are due by then: `await advance('7d')`. Without an argument, it runs
 * the work that is due now. It works only in `explore` and in tests that use the fixture.
 */
export async function advance(by: Duration = 0): Promise<void> {
  const link = exploration.link ?? installed.engines?.link()
  if (!link) throw new Error('advance works only in the scenario of explore (the function that you pass to it), and in a test with the fixture that provides virtual time. ' +
    "To turn the fixture on, add setupFiles: ['pawl/vitest'] to Vitest's test configuration, or run node --import pawl/node-test --test")
  await link.request({ op: 'advance', within: seconds(by) })
}

/**
 * Gives each test an empty in-memory engine with virtual time, whatever `PAWL_ENGINE` and `connect` say. Without it, a test that uses
 * your real engine fails, because it could take real work and run it against its mocks.
 *
 * In Jest or Mocha, call `fixture(beforeEach, afterEach)` in a setup file. In Vitest, use `setupFiles: ['pawl/vitest']` instead, and in
 * Node's runner `--import pawl/node-test`.
 */
export function fixture(beforeEach: (hook: () => void) => unknown, afterEach: (hook: () => void) => unknown): void {
  installFixture()
  beforeEach(beginTest)
  afterEach(endTest)
}

class Exploration extends KitLink {
  #thrown: unknown

  constructor(flags: string[], outbox: string, types: Hosted[], readonly scenario: () => unknown, readonly resolve: (r: Report) => void, readonly reject: (e: Error) => void) {
    super(child(flags, { PAWL_OUTBOX: outbox }))
    for (const type of types) this.types.set(type.name, type)
  }

  override opened(connection: Connection): void {
    this.connection = connection
  }

  protected override take(m: Message): void {
    clock.virtual = m.at ?? clock.virtual
    switch (m.op) {
      case 'scenario':
        this.slips.beginScenario()
        this.waits.clear()
        this.#restart()
        return void this.#play()
      case 'died':
        return this.#restart()
      case 'report':
        this.finish()
        return m.error ? this.reject(new Error(m.error.message, this.#thrown ? { cause: this.#thrown } : {})) : this.resolve(m.value as Report)
    }
    super.take(m)
  }

  /** The methods of a dead process never continue, not even in a catch or a finally. */
  #restart(): void {
    for (const run of this.runs.values()) {
      this.ended(run)
      run.stopTries(new PawlError('fenced', 'the process has died in the exploration'))
    }
    for (const [n, wait] of this.waits) if (wait.background) this.waits.delete(n)
    this.instances.clear()
    super.opened(this.connection!)
  }

  async #play(): Promise<void> {
    try {
      await this.scenario()
      this.send({ op: 'verdict' })
    } catch (e) {
      this.#thrown = e
      this.send({ op: 'verdict', error: { message: String(e) }, where: this.where(e) })
    }
  }

  override closed(why: Error): void {
    this.finish()
    this.reject(new PawlError('unavailable', `the engine of the exploration has failed: ${why.message}`))
  }
}
