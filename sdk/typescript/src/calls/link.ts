// The connection to the engine, over all reconnects: requests, runs, and the actors in memory.

import { randomUUID } from 'node:crypto'
import { context } from '../running/context.js'
import { eraseResults } from '../running/databases.js'
import { Deactivations } from '../running/deactivations.js'
import { placeholder } from '../running/placeholder.js'
import { valueOf } from '../values/data.js'
import { suspendAfter } from '../wire/duration.js'
import { errorOf, PawlError } from '../wire/errors.js'
import { logLine, logOfEngine, logOnce } from '../wire/logging.js'
import { mark, restored } from '../wire/marks.js'
import { Execution, type Hosted, type Instance } from '../running/execution.js'
import { releaseGlobals } from '../running/globals.js'
import { confirmIdle } from '../running/idleness.js'
import type { Host, Run } from '../running/run.js'
import { schemaOf } from '../running/schemas.js'
import { problemOf } from '../values/problem.js'
import { parsed } from '../values/shape.js'
import { lineOf, parseLine, type Line } from '../wire/sizes.js'
import { clearTimeout, nextTick, setImmediate, setTimeout } from '../wire/timers.js'
import type { Connection, Dial, Receiver } from '../wire/transport.js'
import { workflowMethod, type Fields, type Labels, type Message } from '../wire/messages.js'

interface Wait {
  run?: Run
  background: boolean // a method started its code with outside
  line: Line
  resolve(m: Message): void
  reject(e: Error): void
}

const reconnectFor = 5 * 60_000
const batchLength = 1 << 20 // a longer line leaves in a write of its own

export class Link implements Receiver, Host {
  /** In an exploration: returns the application's file and line, of an error or of the caller. */
  where?: (error?: unknown) => string | undefined
  /** Why the link has ended. */
  failure?: Error

  protected readonly waits = new Map<number, Wait>()
  protected readonly runs = new Map<number, Execution>()
  protected readonly instances = new Map<number, Instance>()
  readonly types = new Map<string, Hosted>()
  /** Has the types that the engine may run without any effect. */
  readonly rehearsals = new Map<number, Map<string, Hosted>>()
  protected connection?: Connection
  protected readonly greetings: Pick<Wait, 'resolve' | 'reject'>[] = []

  readonly #keys = randomUUID()
  readonly #deactivations = new Deactivations()
  #hellos = 0 // unanswered
  #serves = false
  #suspendAfter?: number // an exploration has none
  #last = 0
  #out = ''
  #flushes = false
  #held?: boolean
  #refusal?: Error
  #lostAt?: number
  #redial?: ReturnType<typeof setTimeout>
  #leaving?: Promise<unknown>
  #left?: () => void

  constructor(readonly dial: Dial, readonly maxRuns?: number, readonly version?: string) {
    this.#dialAfter(0) // the first hello then has the types of all serves of this tick
  }

  #dialAfter(ms: number): void {
    this.#redial = context.run({}, () => setTimeout(() => this.dial(this), ms))
  }

  /** Hosts more types, and waits until the engine knows them. */
  host(types: Hosted[]): Promise<unknown> {
    for (const type of types) {
      if ((this.types.get(type.name) ?? type).of !== type.of) throw new TypeError(`two classes or workflows have the name ${type.name}: rename one, or give a class a static type = '...'`)
      if (type.methods.has(workflowMethod)) this.#suspendAfter = suspendAfter()
      this.types.set(type.name, type)
    }
    this.#serves = true
    if (this.connection) this.#hello()
    return new Promise((resolve, reject) => this.greetings.push({ resolve, reject }))
  }

  /** Reports whether the engine knows the hosted types, and may send work. */
  takesWork(): boolean {
    return this.#serves && !!this.connection && this.#hellos === 0 && !this.#leaving
  }

  #hello(): void {
    this.#hellos++
    const describe = (t: Hosted) => (t.methods.has(workflowMethod) ? { ...t.description, suspend_after: this.#suspendAfter } : t.description)
    this.send({ op: 'hello', v: 2, full: true, erases: true, sdk: 'node', version: this.version, runs: this.maxRuns, types: Object.fromEntries([...this.types].map(([name, t]) => [name, describe(t)])) })
    this.#hold()
  }

  /** Reports whether the process must stay although it waits for no answer. */
  protected keepsProcess(): boolean {
    return this.types.size > 0
  }

  /** A process that only calls may end as soon as it has its answers. */
  #hold(): void {
    const on = this.keepsProcess() || this.waits.size + this.#hellos > 0 || !!this.#leaving
    if (on !== this.#held) this.connection?.hold((this.#held = on))
  }

  opened(connection: Connection): void {
    if (this.failure) return connection.end()
    this.connection = connection
    this.#held = undefined
    this.#hellos = 0
    this.#hello()
    for (const wait of this.waits.values()) this.#write(wait.line) // their keys make them count once
  }

  /** Sends a message, with further fields that are encoded already. */
  send(m: Fields, members?: string[]): Line {
    mark(m)
    const line = lineOf(m, members)
    // The answer to the engine's idle, which follows, takes the requests of a replay along.
    const mayWait = (m['n'] || m['op'] === 'took') && this.runs.get(m['run'] as number)?.replay?.ahead.answers.length
    if (mayWait && this.#fitsBatch(line)) this.#out += line
    else this.#write(line)
    return line
  }

  #fitsBatch(line: Line): line is string {
    return typeof line === 'string' && this.#out.length + line.length <= batchLength
  }

  #write(line: Line): void {
    if (!this.connection) return
    if (!this.#fitsBatch(line)) {
      this.connection.write(this.#out)
      this.connection.write(line)
      this.#out = ''
      return
    }
    if (!this.#flushes) nextTick(this.#flush)
    this.#flushes = true
    this.#out += line
  }

  readonly #flush = (): void => {
    this.#flushes = false
    this.connection?.write(this.#out)
    this.#out = ''
  }

  /** Returns the labels of the calling code, unless the engine passes them on by itself. */
  labels(): Labels | undefined {
    const c = context.getStore()
    return c?.labels === c?.run?.message.labels ? undefined : c?.labels
  }

  /** Sends a request, and returns its answer. */
  request(m: Fields, run?: Run): Promise<Message> {
    return new Promise((resolve, reject) => {
      this.#checkOpen(run)
      if (run?.muted && m['op'] !== 'acted') return
      const n = (m['n'] = ++this.#last)
      if (run) m['run'] = run.message.run
      else if (m['key'] == null && (m['op'] === 'call' || m['op'] === 'start' || m['op'] === 'publish' || m['op'] === 'offer')) {
        m['key'] = this.#keys + n
        m['brief_key'] = true
      }
      m['labels'] = this.labels()
      if (context.getStore()?.cleansUp) m['clean_up'] = true
      if (this.where) m['where'] ??= this.where()
      this.waits.set(n, { run, background: !!context.getStore()?.origin, line: this.send(m), resolve, reject })
      run?.requests.push(n)
      run?.replay?.requested(m)
      this.#hold()
    })
  }

  /**
   * Sends a message of a run that gets no answer, and returns it as the engine would send it back. It returns when
   * the line is written, so that the line arrives even if the code behind it blocks or ends the process.
   */
  report(m: Fields, run: Run): Promise<Message> {
    return new Promise(resolve => {
      this.#checkOpen(run)
      m['run'] = run.message.run
      nextTick(resolve, restored(parseLine(this.send(m)))) // send has queued the flush before
    })
  }

  /** Gives up an open request of a workflow. Its promise never settles. */
  abandon(n: number, run: Run): void {
    if (run.over || !this.waits.delete(n)) return
    run.replay!.abandoned(n)
    this.send({ op: 'abandon', run: run.message.run, of: n })
  }

  #checkOpen(run?: Run): void {
    if (this.failure || run?.over) throw this.failure ?? new PawlError('ended', `this attempt of ${run!.name} has ended`)
  }

  /** Sends a request, and returns its value. An error has the stack of the code that awaits it. `see` gets the whole answer. */
  async value(m: Fields, run?: Run, see?: (answer: Message) => void): Promise<unknown> {
    const reply = await this.request(m, run)
    see?.(reply)
    return run && reply.guess ? placeholder(run, reply) : valueOf(reply)
  }

  line(line: Line): void {
    this.take(restored(parseLine(line)))
  }

  protected take(m: Message): void {
    switch (m.op) {
      case 'run':
        return this.#begin(m)
      case 'done':
        return this.#done(m)
      case 'flush':
        return this.runs.get(m.run)?.flush()
      case 'idle':
        return this.#askIdle(m)
      case 'cancel':
        if (m.rests) return this.runs.get(m.run)?.goToDisk()
        return this.#cancel(this.runs.get(m.run), new PawlError('canceled', 'this attempt no longer counts'))
      case 'interrupt':
        return this.runs.get(m.run)?.interrupt(new PawlError('canceled', 'the invocation is cancelled'))
      case 'again':
        return this.runs.get(m.run)?.onAgain?.get(m.key!)?.()
      case 'skip': // no timer of JavaScript can be fired early
        return
      case 'decode':
        return void this.#decode(m)
      case 'convert':
        return this.#convert(m)
      case 'erase':
        return void this.#erase(m)
      case 'log':
        return logOfEngine(m)
      case 'drop':
        return this.#drop(m.obj!)
      case 'ping':
        return void setImmediate(() => this.send({ op: 'pong' }))
      case 'hello':
        this.#lostAt = undefined
        if (--this.#hellos === 0) for (const greeting of this.greetings.splice(0)) greeting.resolve(m)
        return this.#hold()
      case 'drain':
        return void this.leave(m.within).then(() => process.emit('SIGTERM', 'SIGTERM'))
      case 'bye':
        return void (this.#refusal = m.error && errorOf(m.error))
    }
    this.#refusal = new PawlError('bad_payload', `the engine sends the unknown op ${m.op}: update the package pawl`)
    this.connection?.end()
  }

  #begin(m: Message): void {
    let instance = this.instances.get(m.obj!)
    if (!instance) {
      const actor = m.to.join('/')
      instance = { actor, recorded: m.state ?? {}, after: m.obj ? this.#deactivations.of(actor) : undefined }
      if (m.obj) this.instances.set(m.obj, instance)
    }
    const types = m.rehearsal ? this.rehearsals.get(m.rehearsal)! : this.types
    const run = new Execution(this, types.get(m.to[0])!, instance, m)
    this.runs.set(m.run, run)
    run.begin()
  }

  /** Tries an answer before it counts. */
  async #decode({ run, name, value }: Message): Promise<void> {
    const [schema, connection] = [schemaOf(this.types, name!), this.connection]
    const error = await parsed('the answer', schema, value).then(() => undefined, problemOf)
    if (connection === this.connection) this.send({ op: 'decoded', run, error, unknown: !schema })
  }

  /** Runs a conversion of state. */
  #convert(m: Message): void {
    const answer = { op: 'converted', run: m.run }
    try {
      const types = m.rehearsal ? this.rehearsals.get(m.rehearsal)! : this.types
      this.send({ ...answer, ...types.get(m.type!)!.conversions!.answer(m) })
    } catch (e) {
      this.send({ ...answer, error: { message: problemOf(e).message.slice(0, 2000) } })
    }
  }

  async #erase(m: Message): Promise<void> {
    const asking = this.connection
    const answer = await eraseResults(m)
    if (this.connection === asking) this.send(answer) // on a later connection, its number would be that of another request
  }

  #done(m: Message): void {
    const wait = this.waits.get(m.n)
    if (!wait) return
    this.waits.delete(m.n)
    if (wait.run && m.error?.pawl && m.error.code === 'key_reused') logOnce('error', m.error.message) // a misuse, such as two actions with one name
    if (m.state) (wait.run as Execution | undefined)?.instance.state?.load(m.state)
    wait.run?.replay?.answered(m)
    wait.run?.clock?.advance(m.now)
    wait.resolve(m)
    this.#hold()
  }

  #askIdle(m: Message): void {
    const run = this.runs.get(m.run)
    if (run?.replay && m.ahead) run.replay.ahead.answers = m.ahead
    if (run) confirmIdle(run)
  }

  /** Gives the idle code of a run the next of the answers that were sent ahead, or returns false. */
  takeAhead(run: Run): boolean {
    const done = run.replay?.ahead.take()
    if (!done) return false
    this.send({ op: 'took', run: run.message.run, of: done.n })
    this.#done(done)
    return true
  }

  /** Reports whether the engine still waits for the end of a run. */
  counts(run: Run): boolean {
    return this.runs.get(run.message.run) === run
  }

  ended(run: Run): void {
    run.over = run.ended = true
    run.guard?.leave(run)
    releaseGlobals(run)
    run.openHooks?.forEach(end => end(undefined))
    this.runs.delete(run.message.run)
    for (const n of run.requests) this.waits.delete(n)
  }

  #cancel(run: Run | undefined, why: Error): void {
    run?.cancel(why)
    for (const n of run?.requests ?? []) {
      this.waits.get(n)?.reject(why)
      this.waits.delete(n)
    }
  }

  #drop(obj: number): void {
    const instance = this.instances.get(obj)
    this.instances.delete(obj)
    instance?.guard?.close()
    if (instance?.state) this.#deactivations.begin(instance.actor, instance.state.object)
  }

  closed(why: Error): void {
    this.connection = undefined
    this.#out = ''
    for (const run of this.runs.values()) {
      if (run.inWorkflow) this.ended(run) // as on the way to disk, its waits never settle
      this.#cancel(run, new PawlError('fenced', 'the connection has ended; the method will run again'))
    }
    this.runs.clear()
    for (const obj of this.instances.keys()) this.#drop(obj)
    if (this.failure) return
    if (this.#leaving) return this.#end(new PawlError('outcome_unknown', 'the connection was closed before the answer; the request may still run'))
    if (this.#refusal || why instanceof PawlError) return this.#end(this.#refusal ?? why)
    if (this.types.size + this.waits.size + this.greetings.length === 0) return this.#end(why) // the next request makes a new link
    if (!this.#lostAt) logLine('warn', `no connection to the engine (${why.message}); trying again for 5 minutes`)
    const lost = Date.now() - (this.#lostAt ??= Date.now())
    if (lost > reconnectFor) return this.#end(new PawlError('outcome_unknown', `no connection to the engine for 5 minutes: ${why.message}`))
    this.#dialAfter(Math.min(20 + lost / 4, 1000))
  }

  #end(why: Error): void {
    this.failure = why
    clearTimeout(this.#redial)
    const unnoticed = !this.#leaving && this.types.size > 0 && this.greetings.length === 0
    for (const wait of this.waits.values()) wait.reject(why)
    for (const greeting of this.greetings) {
      if (this.#leaving) greeting.resolve({} as Message)
      else greeting.reject(why)
    }
    this.waits.clear()
    this.#left?.()
    if (unnoticed) throw why // a process that has stopped hosting must not look healthy
  }

  /** Lets running methods end, within so many seconds, and ends the link. */
  async leave(within?: number): Promise<void> {
    if (!this.#leaving && !this.failure) {
      this.#leaving = new Promise<void>(resolve => (this.#left = resolve))
      this.send({ op: 'leave', within })
      this.#hold()
      if (!this.connection) this.closed(new Error('closed'))
    }
    await this.#leaving
    await this.#deactivations.all()
  }
}
