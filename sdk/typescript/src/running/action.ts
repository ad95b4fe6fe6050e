// Performs an action: asks the engine for each try, runs the code, and reports its end.
// This file makes few promises, since AsyncLocalStorage calls hooks for each of them.

import { data, valueOf } from '../values/data.js'
import { ofNetwork } from '../values/network.js'
import { problemOf } from '../values/problem.js'
import { inDoubt, meaningOf, PawlError, Retry } from '../wire/errors.js'
import type { Fields, Message } from '../wire/messages.js'
import type { Backoff } from './backoff.js'
import { context, hooked, type Try } from './context.js'
import type { Run } from './run.js'

/** The end of a try: the members of its `acted`, and the exception that the method gets. */
interface Ending {
  members: Fields
  thrown?: [unknown]
}

export class Action {
  readonly #where: string | undefined
  readonly begun: Error | undefined // of Places

  constructor(readonly run: Run, readonly name: string, readonly code: (key: string) => unknown, readonly policy?: Backoff) {
    this.#where = run.link.where?.()
    this.begun = run.places.note()
  }

  /** Sends the message act, and returns the result. */
  async perform(act: Fields): Promise<unknown> {
    const { run } = this
    if (run.stage !== 'running') throw this.#givenUp(false)
    let reply = await this.#nextTry(this.#request(act), !act['under'] && !run.message.retrying, false)
    while (reply.key) {
      const { members, thrown } = await this.#try(reply)
      if (reply.quiet && !members['error']) {
        reply = await run.link.report({ op: 'acted', name: this.name, value: members['value'] }, run)
        break
      }
      const reported = this.#request({ op: 'acted', ...members })
      reply = await (members['retry'] ? this.#nextTry(reported, false, true) : reported)
      if (thrown && !reply.error) throw inDoubt(thrown[0], reply.unknown)
    }
    if (run.failed && !reply.error) throw this.#givenUp(true) // the code behind the action must not go on
    return valueOf(reply)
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
      : `${run.name} has returned before a try of the action "${name}"${run.places.at(this.begun)}: await all of its work, with for...of, Promise.all or Promise.allSettled instead of forEach`
    return inDoubt(new PawlError(run.failed ? 'ended' : 'bad_method', text), tried)
  }

  /** Waits for an answer that may allow a try. The end of the method ends the wait; its return spares a prompt one, which waits for no limit and no time. */
  #nextTry(answer: Promise<Message>, prompt: boolean, tried: boolean): Promise<Message> {
    const { run } = this
    const givenUp = () => run.failed || (run.stage === 'returned' && !prompt)
    return new Promise((resolve, reject) => {
      const giveUp = () => {
        const error = this.#givenUp(tried)
        answer.then(({ key }) => (key ? this.#request({ op: 'acted', error: problemOf(error) }) : undefined)).catch(() => {}) // frees its permit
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

  async #try({ key, turn }: Message): Promise<Ending> {
    const { run, name, policy } = this
    const own: Try = { turn, signal: undefined, listens: false }
    const once = (signal?: AbortSignal) => {
      own.signal = signal
      const { run: outer, origin, labels } = context.getStore() ?? {}
      return context.run({ run: outer, origin, labels, action: name, try: own }, () => hooked('action', run.message.to, name, () => this.code(key!)))
    }
    const checkFields = run.guard?.watch(run, name)
    let value: unknown
    let thrown: [unknown] | undefined
    try {
      value = await (policy ? policy.timed(run.signal(true), once) : once())
    } catch (e) {
      thrown = [e]
    }
    checkFields?.()
    // Code that has obeyed the signal of a failed method has no result: it may return half of one.
    if (run.failed && own.listens) return this.#ending(this.#givenUp(true))
    if (thrown) return this.#ending(meaningOf(thrown[0]))
    try {
      return { members: { value: data(`the result of the action "${name}"`, value) } }
    } catch (e) {
      return { members: { error: problemOf(e), happened: true }, thrown: [e] }
    }
  }

  #ending(e: unknown): Ending {
    const error = problemOf(inDoubt(e, false))
    const cause = ofNetwork(e)
    if (e instanceof Retry) return { members: { error, retry: true, after: e.after } }
    if (cause) return { members: { error: { message: cause === e ? String(e) : `${e}: ${cause}` }, retry: true } }
    return this.policy?.selects(e) ? { members: { error, retry: true } } : { members: { error }, thrown: [e] }
  }
}
