// A field that grows at its end. The engine keeps its bounds.

import { present, received } from '../values/data.js'
import type { FormerNames } from '../values/former.js'
import { restore } from '../wire/marks.js'
import { context, running, type Try } from './context.js'
import { misuse } from './misuse.js'
import type { Run } from './run.js'
import { entryOf } from './unreadable.js'

/**
 * An append-only field of an actor, such as the messages of a chat. Appending costs the same at any length. Positions start at 1, and
 * entries never change. Use it only in that actor's methods.
 */
export interface Log<V> extends AsyncIterable<V> {
  /** Adds an entry at the end. It is stored only if the method succeeds. */
  append(value: V): void
  /** Removes all but the last `n` entries. One call frees the space of at most 10,000 removed entries, but `trim(0)` frees all. */
  trim(n: number): void
  /** Removes all entries, as `trim(0)` does. Positions do not restart: the next entry gets the next number. */
  clear(): void
  /** Returns the number of entries that the log has now. */
  length(): Promise<number>
  /** Returns the last n entries, the oldest first. */
  last(n: number): Promise<V[]>
  /** Iterates over `[position, entry]` pairs, starting at the position `from`. Entries that are appended during the iteration are not included. */
  entries(from?: number): AsyncIterable<[number, V]>
  /**
   * In an action: streams temporary text, such as a model's tokens, to the clients that `follow` this log. The text is never stored, and is
   * cleared when the attempt fails or the step ends. Text beyond 1 MiB is dropped, and clients see `cut`.
   */
  preview(text: string): void
}

/**
 * Declares an append-only log as a public field of an actor: `messages = log<Message>()`. Use it instead of an array that keeps growing, or
 * to let clients stream new entries with `follow`.
 */
export const log = <V>(): Log<V> => new LogField<V>()

interface Page {
  first: number
  next: number
  entries: [position: number, plain: unknown, marks?: string][]
}

const pageSize = 256
const previewLimit = 1 << 20 // the engine cuts a longer text

function count(what: string, n: number): number {
  if (!Number.isSafeInteger(n) || n < 0) throw new TypeError(`${what} needs an integer that is not negative, not ${n}`)
  return n
}

/** @internal Sends a preview of an action's attempt. `names` are the fields that name the log and the action. */
export function show(run: Run, own: Try, names: { map?: string; name?: string; key?: string }, text: string): void {
  if (typeof text !== 'string') throw new TypeError(`a preview must be a string; it is ${String(text)}`)
  if (!text || run.over) return
  let whole = (own.halves?.get(names.map) ?? '') + text.slice(0, previewLimit)
  own.halves?.delete(names.map)
  if (/[\ud800-\udbff]/.test(whole.slice(-1))) {
    own.halves = (own.halves ?? new Map<string | undefined, string>()).set(names.map, whole.slice(-1))
    whole = whole.slice(0, -1)
  }
  if (whole) run.link.send({ op: 'preview', run: run.message.run, ...names, turn: own.turn, text: whole })
}

/** @internal */
export class LogField<V> implements Log<V> {
  #owner?: object
  #name = ''
  #names?: FormerNames

  bind(owner: object, name: string, names?: FormerNames): void {
    this.#owner = owner
    this.#name = name
    this.#names = names
    Object.defineProperty(owner, name, { enumerable: false, writable: false })
  }

  #run(): Run {
    const run = running('a log')
    if (run.actor !== this.#owner) throw misuse('not_in_method', 'a log must be a public field of the actor whose method uses it')
    return run
  }

  append(value: V): void {
    this.#run().effect({ op: 'append', map: this.#name, value: present(`an entry of ${this.#name}`, this.#names ? this.#names.stored(value) : value) })
  }

  trim(n: number): void {
    this.#run().effect({ op: 'trim', map: this.#name, limit: count('trim', n) })
  }

  clear(): void {
    this.trim(0)
  }

  preview(text: string): void {
    const { run, action, try: own } = context.getStore()?.try?.continued ?? context.getStore() ?? {}
    if (!run || !action || !own || run.actor !== this.#owner) throw misuse('not_in_method', "preview works only in an action of the log's actor: call it inside act")
    show(run, own, { map: this.#name, name: action }, text)
  }

  #read(position: number, limit: number): Promise<Page> {
    const run = this.#run()
    return run.link.value({ op: 'entries', map: this.#name, position, limit }, run) as Promise<Page>
  }

  length(): Promise<number> {
    return this.#run().track(`${this.#name}.length`, this.#read(0, 0).then(page => page.next - page.first))
  }

  last(n: number): Promise<V[]> {
    const collect = async (position: number): Promise<V[]> => {
      const values: V[] = []
      if (position) for await (const [, value] of this.#from(position)) values.push(value)
      return values
    }
    return this.#run().track(`${this.#name}.last`, collect(-count('last', n)))
  }

  entries(from = 1): AsyncGenerator<[number, V]> {
    return this.#from(count('entries', from))
  }

  /** A negative position counts from the end. */
  async *#from(position: number): AsyncGenerator<[number, V]> {
    for (let end = Infinity; position < end; ) {
      const run = this.#run()
      const page = await run.track(`${this.#name}.entries`, this.#read(position, pageSize))
      end = Math.min(end, page.next)
      position = (page.entries.at(-1)?.[0] ?? end) + 1
      for (const [at, plain, marks] of page.entries) {
        if (at < end) yield [at, entryOf(run, this.#name, this.#names, received(`${this.#name}[${at}]`, restore(plain, marks) as V))]
      }
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<V> {
    for await (const [, value] of this.entries()) yield value
  }
}
