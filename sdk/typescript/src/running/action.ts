// Performs an action: asks the engine for each try, runs the code, and reports its end.

import { data } from '../values/data.js'
import { ofNetwork } from '../values/network.js'
import { problemOf } from '../values/problem.js'
import { inDoubt, meaningOf, PawlError, Retry } from '../wire/errors.js'
import type { Fields, Message } from '../wire/messages.js'
import type { Backoff } from './backoff.js'
import { context, hooked, type Try } from './context.js'
import { at } from './place.js'
import type { Run } from './run.js'

/** The end of a try: the members of its `acted`, and the exception that the method gets. */
interface Ending {
  members: Fields
  thrown?: [unknown]
}

export class Action {
  readonly #where: string | undefined
  readonly begun = new Error() // for its stack

  constructor(readonly run: Run, readonly name: string, readonly code: (key: string) => unknown, readonly policy?: Backoff) {
    this.#where = run.link.where?.()
  }

  /** Returns the last message, which has the result. */
  async perform(options: Fields): Promise<Message> {
    const { run } = this
    if (run.stage !== 'running') throw this.#givenUp(false)
    let reply = await this.#nextTry(this.#request({ op: 'act', ...options }), !options['under'] && !run.message.retrying, false)
    while (reply.key) {
      const { members, thrown } = await this.#try(reply)
      if (reply.quiet && !members['error']) {
        reply = await run.link.report({ op: 'acted', name: this.name, ...members }, run)
        break
      }
      const reported = this.#request({ op: 'acted', ...members })
      reply = await (members['retry'] ? this.#nextTry(reported, false, true) : reported)
      if (thrown && !reply.error) throw inDoubt(thrown[0], reply.unknown)
    }
    if (run.failed && !reply.error) throw this.#givenUp(true) // the code behind the action must not go on
    return reply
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
      : `${run.name} has returned before a try of the action "${name}"${at(this.begun)}: await all of its work, with for...of, Promise.all or Promise.allSettled instead of forEach`
    return inDoubt(new PawlError(run.failed ? 'ended' : 'bad_method', text), tried)
  }

  /** Waits for an answer that may allow a try. The end of the method ends the wait; its return spares a prompt one, which waits for no limit and no time. */
  async #nextTry(answer: Promise<Message>, prompt: boolean, tried: boolean): Promise<Message> {
    const { run } = this
    const givenUp = () => run.failed || (run.stage === 'returned' && !prompt)
    const reply = await new Promise<Message | undefined>((resolve, reject) => {
      const check = () => givenUp() && resolve(undefined)
      run.onStage.add(check)
      answer.then(resolve, reject).finally(() => run.onStage.delete(check))
      check()
    })
    if (reply && !(reply.key && givenUp())) return reply
    const error = this.#givenUp(tried)
    answer.then(({ key }) => (key ? this.#request({ op: 'acted', error: problemOf(error) }) : undefined)).catch(() => {}) // frees its permit
    throw error
  }

  async #try({ key, turn }: Message): Promise<Ending> {
    const { run, name, policy } = this
    const own: Try = { turn }
    const once = (signal?: AbortSignal) => {
      own.signal = signal
      return context.run({ ...context.getStore(), action: name, try: own }, () => hooked('action', run.message.to, name, () => this.code(key!)))
    }
    const timed = async () => (policy ? policy.timed(run.signal(true), once) : once())
    const [end] = await Promise.allSettled([run.guard?.watch(run, name, timed) ?? timed()])
    // Code that has obeyed the signal of a failed method has no result: it may return half of one.
    if (run.failed && own.listens) return this.#ending(this.#givenUp(true))
    if (end.status === 'rejected') return this.#ending(meaningOf(end.reason))
    try {
      return { members: { value: data(`the result of the action "${name}"`, end.value) } }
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
