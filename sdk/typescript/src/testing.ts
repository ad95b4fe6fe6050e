// Tests on the real engine, in memory and on virtual time. They work with every test runner.

import './index.js'
import { beginTest, endTest, installFixture } from './app/fixture.js'
import { KitLink } from './app/kitlink.js'
import { typeOf, type Servable } from './app/type.js'
import { exploration, fixture as installed } from './calls/process.js'
import { clock } from './running/context.js'
import type { Hosted } from './running/execution.js'
import { hasRule } from './wire/edition.js'
import { PawlError } from './wire/errors.js'
import { child, type Connection } from './wire/transport.js'
import { seconds, type Duration, type Message } from './wire/messages.js'

export interface ExploreOptions {
  /** Deaths in one run, at most. Default: 2. With 0 the scenario runs once. */
  failures?: number
  /** Cancels in one run, at most. They are for the invocations that the scenario begins with `start`. Default: 0. */
  cancels?: number
  /**
   * Lost answers in one run, at most: an action has happened, and its try ends as by a time-out. Each is also explored with a
   * refusal of the next try, so accept an error for which `outcomeUnknown` is true. Default: 0.
   */
  lostAnswers?: number
  /** Every method leaves memory whenever its action waits, as only those of a class with `actionsOnly` may in production. A workflow always goes to disk at each wait. */
  rests?: boolean
  /** Runs, at most. Those with fewer deaths come first. Default: 2,000. */
  runs?: number
  /** Repeats the one run that a report names. */
  schedule?: number[]
  /**
   * The URL of a PostgreSQL for tests. The rows that a run commits to its outbox are sent whenever all code waits, so call
   * `advance()` before you look at their effects.
   */
  outbox?: string
}

export interface Report {
  runs: number
  /** False if the option `runs` has left schedules out. */
  complete: boolean
}

let previous: Promise<unknown> = Promise.resolve()

/**
 * Runs a scenario once, then with the death of the process at each point, then with each pair of
 * deaths. Each run begins with empty data. It throws the timeline of the first run that fails.
 *
 * In edition 3 it also replays each workflow after each step, and fails with the file and line of a timer, a thread or a use of
 * the network outside of an action. The comment `pawl:ignore` with a reason, on that line or the line above, silences a finding.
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

/** Lets virtual time pass, and waits for all tells and timers until then. */
export async function advance(by: Duration = 0): Promise<void> {
  const link = exploration.link ?? installed.engines?.link()
  if (!link) throw new Error('advance works only in the scenario of explore, and in a test with the fixture: see pawl/vitest and pawl/node-test')
  await link.request({ op: 'advance', within: seconds(by) })
}

/**
 * Gives each test an empty engine in memory, with virtual time, whatever `PAWL_ENGINE` and `connect` say. Call it with the hooks of Jest or
 * Mocha, in a file that runs before the tests. Vitest has `setupFiles: ['pawl/vitest']`, and Node `--import pawl/node-test`.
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
        return m.error ? this.reject(new Error(this.explain(m.error), this.#thrown ? { cause: this.#thrown } : {})) : this.resolve(m.value as Report)
    }
    super.take(m)
  }

  /** The methods of a dead process never continue, not even in a catch or a finally. */
  #restart(): void {
    for (const run of this.runs.values()) {
      this.ended(run)
      if (hasRule('deathsStopTries')) run.stopTries(new PawlError('fenced', 'the process has died in the exploration'))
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
