// The client that the code of a transaction gets. It dies with that code: a branch that outlives a failed Promise.all
// would otherwise send its statements after the ROLLBACK, where each commits by itself.

import { setImmediate } from 'node:timers/promises'
import { failedTransaction, stateOf } from '../values/sqlstate.js'
import type { Fn } from '../wire/messages.js'
import { misuse } from './misuse.js'
import { ifUnhandled } from './unhandled.js'

export class Loan<C extends { query: Fn }> {
  /** The error of a statement that has come after the end of the code. */
  refusal: Error | undefined
  /** The error of the last statement that has failed for a reason of its own. */
  failure: unknown
  readonly #client: C
  readonly #pending = new Set<Promise<unknown>>()
  #ended = false

  constructor(client: C) {
    this.#client = client
  }

  /** Runs the code. If the code returns, the statements that it has not awaited finish first, and their error is the code's. */
  async run<T>(code: (tx: C) => T): Promise<Awaited<T>> {
    const query = (...args: unknown[]) => this.#query(args)
    const handle = new Proxy(this.#client, { get: (client, name) => (name === 'query' ? query : name === 'release' ? () => {} : Reflect.get(client, name)) })
    try {
      const value = await code(handle)
      while (this.#pending.size > 0) {
        await Promise.all(this.#pending)
        await setImmediate() // the code that waits for a statement may send another
      }
      return value
    } finally {
      this.#ended = true
    }
  }

  #query(args: unknown[]): unknown {
    if (this.#ended) return this.#refuse(args)
    const answer: unknown = this.#client.query(...args)
    if (answer instanceof Promise) {
      this.#pending.add(answer)
      answer.then(() => this.#pending.delete(answer), e => {
        this.#pending.delete(answer)
        if (stateOf(e) !== failedTransaction) this.failure = e
        if (stateOf(e)) ifUnhandled(e, () => {}) // the transaction fails, and the process need not
      })
    }
    return answer
  }

  /** Reports the error in the style of the call, which has a callback, a cursor or a promise. */
  #refuse(args: unknown[]): unknown {
    this.refusal = misuse('bad_method', "a statement comes after the end of its transaction's code, and does not run: await all statements in that code")
    const last = args.at(-1)
    if (typeof last === 'function') return process.nextTick(last, this.refusal)
    if ('submit' in Object(last)) throw this.refusal
    ifUnhandled(this.refusal, () => {}) // it is logged
    return Promise.reject(this.refusal)
  }
}
