// The fixture gives each test an engine of its own. To that engine the test is the scenario of an exploration without deaths.

import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exploration, fixture, type Fixture } from '../calls/process.js'
import { clock, context } from '../running/context.js'
import type { Hosted } from '../running/execution.js'
import { PawlError } from '../wire/errors.js'
import { logLine } from '../wire/logging.js'
import type { Fields, Message, Problem } from '../wire/messages.js'
import { clearInterval, setInterval } from '../wire/timers.js'
import { child, withoutRealWork, type Connection } from '../wire/transport.js'
import { KitLink } from './kitlink.js'
import type { Line } from '../wire/sizes.js'

const nudgeMillis = 10

let runningTests = 0

class TestLink extends KitLink {
  /** Why the engine has failed the test. */
  verdict?: Error
  #engine?: Connection // it speaks first, and drops all lines until then
  readonly #nudges = context.run({}, () => setInterval(() => this.#nudge(), nudgeMillis).unref())

  constructor(types: Hosted[]) {
    super(child(['--explore', '--failures=0'], withoutRealWork))
    if (types.length > 0) this.host(types).catch(() => {}) // the test gets the verdict
  }

  /** The engine runs nothing while the scenario is busy. A test may wait for a mock or a socket, so this link waits in its place. */
  #nudge(): void {
    if (exploration.link || !this.connection || [...this.waits.values()].some(wait => !wait.run)) return
    this.request({ op: 'advance', within: 0 }).catch(() => {})
  }

  protected override keepsProcess(): boolean {
    return runningTests > 0
  }

  override opened(connection: Connection): void {
    if (this.failure) connection.end()
    else this.#engine = connection
  }

  protected override take(m: Message): void {
    if (this.failure) return
    if (m.op === 'report') return this.#fail(m.error!.message.replace(/\nto repeat only this run.*/, ''))
    if (m.op !== 'scenario') return super.take(m)
    clock.virtual = m.at
    this.slips.beginScenario()
    super.opened(this.#engine!)
  }

  /** An exploration shows these causes in its timeline. A test that fails by its own assertion has none. */
  override send(m: Fields, members?: string[]): Line {
    const problem = m['error'] as Problem | undefined
    if (m['op'] === 'park' || (m['op'] === 'end' && problem?.stack)) logLine('error', problem!.stack ?? problem!.message)
    return super.send(m, members)
  }

  override closed(why: Error): void {
    if (!this.failure) this.#fail(`the engine of the test has failed: ${why.message}`)
  }

  #fail(message: string): void {
    const waiting = [...this.waits.values()].filter(wait => !wait.run)
    const greetings = this.greetings.splice(0)
    this.stop((this.verdict = new PawlError('unavailable', message)))
    for (const waiter of [...waiting, ...greetings]) waiter.reject(this.verdict)
  }

  /** Drops all open work, as a death does. Its actions must not begin when the test's mocks are gone. */
  stop(why: Error): void {
    if (this.failure) return
    this.failure = why
    clearInterval(this.#nudges)
    this.finish()
    for (const run of this.runs.values()) {
      this.ended(run)
      run.stopTries(why)
    }
    for (const greeting of this.greetings) greeting.resolve({} as Message) // the next engine hosts the same code
    this.#engine?.end()
    this.connection = clock.virtual = undefined
  }
}

/** The application serves its code once, so that code stays hosted from test to test. */
class Engines implements Fixture {
  #link?: TestLink
  #hosted: Hosted[] = []

  link(): TestLink {
    return (this.#link ??= new TestLink(this.#hosted))
  }

  hosts(): boolean {
    return (this.#link?.types.size ?? this.#hosted.length) > 0
  }

  /** Ends the engine, and returns its verdict. The next use of Pawl starts another engine. */
  reset(): Error | undefined {
    const link = this.#link
    if (!link) return undefined
    this.#link = undefined
    this.#hosted = [...link.types.values()]
    link.stop(new PawlError('ended', 'the test has ended'))
    return link.verdict
  }

  leave(): void {
    const verdict = this.reset()
    this.#hosted = []
    if (verdict) throw verdict
  }
}

const engines = new Engines()

/** Replaces the engine of this process and of its children. It returns the function that deletes the children's data. */
export function installFixture(): () => void {
  const directory = join(tmpdir(), `pawl-${randomUUID().slice(0, 13)}`)
  const cleanUp = () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  if (!fixture.engines) process.once('exit', cleanUp)
  fixture.engines = engines
  fixture.outbox ||= process.env['PAWL_OUTBOX'] ?? ''
  Object.assign(process.env, withoutRealWork, { PAWL_TEST_ENGINE: directory, PAWL_ENGINE: directory })
  return cleanUp
}

/** Gives a test empty data. Subtests and concurrent tests share the engine of the first one. */
export function beginTest(): void {
  if (runningTests++ === 0) engines.reset()
}

/** Throws if the engine has found a mistake during the test. */
export function endTest(): void {
  const verdict = --runningTests === 0 && engines.reset()
  if (verdict) throw verdict
}
