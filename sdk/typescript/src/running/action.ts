// Performs an action: asks the engine for each attempt, runs the code, and reports its end.
// This file makes few promises, since AsyncLocalStorage calls hooks for each of them.

import { data, valueOf } from '../values/data.js'
import { isObservable } from '../values/lazy.js'
import { problemOf, withoutValues } from '../values/problem.js'
import type { Schema } from '../values/shape.js'
import * as stored from '../values/storedtexts.js'
import { exceptionOf, knownClass } from '../values/thrown.js'
import { errorOf, Failure, hasFailureForm, InDoubt, inDoubt, inherits, madeFrom, meaningOf, PawlError } from '../wire/errors.js'
import { logLine, logOnce } from '../wire/logging.js'
import type { Fields, Message } from '../wire/messages.js'
import type { Backoff } from './backoff.js'
import { clock, context, countsLate, hooked, interruptionOf, unrepeated, type Try } from './context.js'
import { abandoned, endingOf, isUnexplained, notBegun, parking, recordedAs, type Ending } from './ending.js'
import { verdictOn } from './finding.js'
import { parsedRecord, parsedResult } from './parsing.js'
import { placeholder } from './placeholder.js'
import type { Run } from './run.js'
import { TimeLimit } from './timelimit.js'

/** The unexpected exception of an action as it was thrown, by the error that the method has received for it. */
export const liveExceptions = new WeakMap<object, { action: string; err: unknown }>()

/** Logs the exception of an action with its own stack, which error trackers need. */
export function logException(run: Run, action: string, err: unknown): void {
  logLine('error', `the action "${action}" of ${run.message.to.join('/')} has thrown, in invocation ${run.message.inv}`, { ...run.details, action, err })
}

export class Action {
  readonly #where: string | undefined
  readonly begun: Error | undefined // of Places
  #loggedKind: unknown // the class of the last exception that was logged

  constructor(readonly run: Run, readonly name: string, readonly code: (key: string) => unknown, readonly policy: Backoff, readonly schema: Schema | undefined, readonly usesKeyParameter: () => boolean) {
    this.#where = run.link.where?.()
    this.begun = run.places.note()
  }

  /** Sends the message act, and returns the result. */
  async perform(act: Fields): Promise<unknown> {
    const { run } = this
    if (run.stage !== 'running') throw this.#givenUp(false)
    if (run.mistake) throw run.mistake
    const { replay } = run
    const requestsIfAlone = replay?.open === 0 ? run.requests.length + 1 : undefined
    let reply = await this.#nextTry(this.#request(act), !act['under'] && !run.message.retrying, false)
    if (reply.finding) reply = await this.#request({ op: 'acted', key: replay && reply.key, ...await unrepeated(() => verdictOn(run, reply, this.schema)) })
    const recorded = !reply.key
    let live: [unknown] | undefined
    while (reply.key) {
      const key = replay && reply.key
      const { members, thrown } = await unrepeated(() => this.#try(reply))
      // The engine orders the ends of a workflow's steps, unless no other code of the run can have continued since the message `act`.
      const alone = !replay || (run.requests.length === requestsIfAlone && !replay.hasTimer && !replay.validating)
      try {
        if (reply.quiet && alone && !members['error']) {
          const now = replay ? replay.endQuietly(unrepeated(() => Date.now())) : run.clock?.advance(clock.virtual ? Date.parse(clock.virtual) : Date.now())
          reply = await run.link.report({ op: 'acted', name: this.name, key, value: members['value'], now }, run)
          break
        }
        if (reply.finishes && run.inWorkflow && run.returned && !members['error']) members['unused'] = 'unawaited'
        const reported = this.#request({ op: 'acted', key, ...members })
        reply = await (members.ending ? this.#verdict(reported, reply.key) : reported)
      } catch (e) {
        // The value was not sent, but the action has happened.
        if (e instanceof PawlError && e.code === 'too_large') await this.#request({ op: 'acted', key, ...parking(e).members })
        throw e
      }
      if (thrown && !reply.error && !reply.key) throw this.#withLive(inDoubt(thrown[0], reply.unknown), thrown)
      live = thrown
    }
    if (run.failed && !reply.error) throw this.#givenUp(true) // the code behind the action must not continue
    // Pawl 0.10 and earlier could record an error in doubt with its class. It keeps that class where an earlier attempt has continued with it.
    const keepsClass = reply.error?.pawl || reply.error?.undeclared || reply.replays
    if (reply.error?.unknown && !keepsClass) throw madeFrom(reply.error, new InDoubt(reply.error.message))
    if (replay && live && (reply.error?.thrown || reply.error?.stack) && !reply.error.code) this.#warnOfLostClass(live[0])
    if (reply.error?.thrown) throw this.#withLive(await this.#fitting(async () => exceptionOf(reply.error!, run.type.errors), () => errorOf(reply.error!)), live)
    if (reply.error) throw this.#withLive(errorOf(reply.error), live)
    if (reply.guess) return placeholder(run, reply)
    const value = valueOf(reply)
    return recorded && this.schema ? this.#fitting(() => parsedRecord(run, 'the result', this.schema!, value), () => value) : value
  }

  /** Waits for the answer to a failed attempt. The step waits for it too, unless the engine says that another attempt follows. */
  #verdict(answer: Promise<Message>, key: string): Promise<Message> {
    const listeners = (this.run.onAgain ??= new Map())
    return new Promise((resolve, reject) => {
      listeners.set(key, () => resolve(this.#nextTry(answer, false, true)))
      void answer.finally(() => listeners.delete(key)).catch(() => {})
      answer.then(resolve, reject)
    })
  }

  #warnOfLostClass(e: unknown): void {
    if (!(e instanceof Error) || hasFailureForm(e) || knownClass(e, this.run.type.errors ?? []) === (e as Error).constructor) return
    logOnce('warn', `an action of ${this.run.name} has thrown a ${(e as Error).constructor.name}, which loses its class: to catch it with instanceof, list the class in the workflow's option errors`)
  }

  #withLive<E>(error: E, live: [unknown] | undefined): E {
    if (live && !inherits(live[0], Failure) && error instanceof Error && !inherits(error, PawlError)) liveExceptions.set(error, { action: this.name, err: live[0] })
    return error
  }

  /** Returns the result of decode. If that fails, the record does not fit the code, and the invocation is parked until an operator accepts the record. */
  async #fitting<T>(decode: () => Promise<T>, asRecorded: () => T): Promise<T> {
    const { run } = this
    try {
      return await (run.replay ? run.replay.validate(decode()) : decode())
    } catch (e) {
      const text = `the record of the action "${this.name}" is not compatible with the code: ${withoutValues(problemOf(e).message)}. Change the action's schema or the workflow's errors to accept the record, and resume the invocation`
      if (run.replay) return run.waivers.passes(stored.recordOfAction(this.name)) ? asRecorded() : run.park(`${text}, or resume it with --accept recorded to continue with the code as it is`)
      const error = new PawlError('bad_state', text)
      await this.#request({ op: 'acted', error: problemOf(error), happened: true })
      throw error
    }
  }

  #request(m: Fields): Promise<Message> {
    m['name'] = this.name
    m['where'] = this.#where
    return this.run.link.request(m, this.run)
  }

  #givenUp(tried: boolean): PawlError {
    const { run, name } = this
    const text = run.failed
      ? `the action "${name}" is stopped, since ${run.name} has failed`
      : `${run.name} has returned before an attempt of the action "${name}"${run.places.at(this.begun)}: await all of its work, with for...of, Promise.all or Promise.allSettled instead of forEach`
    return inDoubt(new PawlError(run.failed ? 'ended' : 'bad_method', text), tried)
  }

  /** Waits for an answer that may allow an attempt. The end of the method ends the wait; its return spares a prompt one, which waits for no limit and no time. */
  #nextTry(answer: Promise<Message>, prompt: boolean, tried: boolean): Promise<Message> {
    const { run } = this
    const givenUp = () => run.failed || (run.returned && !prompt)
    return new Promise((resolve, reject) => {
      const giveUp = () => {
        const error = this.#givenUp(tried)
        const decline = ({ key, finishes }: Message) => (key ? this.#request({ op: 'acted', key: run.replay && key, error: problemOf(error), ending: finishes && notBegun }) : undefined)
        answer.then(decline).catch(() => {}) // frees its permit
        reject(error)
      }
      const check = () => givenUp() && run.onStage.delete(check) && giveUp()
      run.onStage.add(check)
      answer.then(
        reply => run.onStage.delete(check) && (reply.key && givenUp() ? giveUp() : resolve(reply)),
        e => run.onStage.delete(check) && reject(e),
      )
      check()
    })
  }

  async #try({ key, turn, fence: token, value: saved, closes_unless: closesUnless, finishes, default_timeout: defaultTimeout }: Message): Promise<Ending> {
    const { run, name, policy } = this
    if (run.onDisk) return abandoned(this.#givenUp(false))
    const { run: outer, origin, labels, cleansUp } = context.getStore() ?? {}
    const limit = new TimeLimit(policy, defaultTimeout, (): AbortSignal => interruptionOf(run, own, cleansUp))
    const own: Try = { turn, key, token, saved, closesUnless, finishes, finishesUntilProgress: !!defaultTimeout, limit, listens: false }
    const inAction = { run: outer, origin, labels, cleansUp, action: name, try: own }
    const checkFields = run.guard?.watch(run, name)
    let value: unknown
    let thrown: [unknown] | undefined
    run.tries++
    try {
      value = await context.run(inAction, () => {
        limit.start()
        return hooked('action', run.message.to, name, () => this.code(key!))
      })
    } catch (e) {
      thrown = [e]
    }
    limit.close()
    if (limit.late && !countsLate(own)) thrown = [limit.late]
    if (--run.tries === 0) run.afterTries?.()
    checkFields?.()
    // Code that has obeyed the signal of a failed method has no result: it may return half of one.
    if (run.failed && own.listens && !own.finishes) return abandoned(this.#givenUp(true))
    if (run.mistake && !run.inWorkflow) return parking(run.mistake)
    if (thrown) return this.#ending(meaningOf(thrown[0]), own)
    try {
      const what = `the result of the action "${name}"`
      // A schema whose fields are all optional would make an empty object of an Observable.
      return { members: { value: data(what, this.schema && !isObservable(value) ? await parsedResult(run, what, this.schema, value) : value) } }
    } catch (e) {
      return parking(e)
    }
  }

  #ending(e: unknown, { facts, hasReadKey }: Try): Ending {
    const { run } = this
    const ending = endingOf(run, e, this.policy, facts)
    const kind: unknown = Object(e).constructor
    const described = ending.members.ending
    if (described?.bug) described.key_unread ??= !hasReadKey && !this.usesKeyParameter()
    if (!described || !isUnexplained(described, e) || kind === this.#loggedKind || run.link.where || run.signal(true).aborted) return ending
    this.#loggedKind = kind
    logException(run, this.name, recordedAs.get(e as object)?.[0] ?? e)
    return ending
  }
}
