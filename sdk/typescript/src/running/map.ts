import { running } from './context.js'
import { Copies } from './copies.js'
import { present, received } from '../values/data.js'
import type { FormerNames } from '../values/former.js'
import { errorOf } from '../wire/errors.js'
import { restore } from '../wire/marks.js'
import { misuse } from './misuse.js'
import type { Run } from './run.js'
import { entryOf } from './unreadable.js'
import { text } from '../wire/messages.js'

/**
 * A field of an actor whose entries are loaded and stored one by one, so it can be larger than memory. Use it only in that actor's methods.
 * Writes are stored if the method succeeds.
 */
export interface LargeMap<V> extends AsyncIterable<[string, V]> {
  /** Returns a copy of the value, or undefined. If you change the copy, call `set` to store it, or the method fails. */
  get(key: string): Promise<V | undefined>
  has(key: string): Promise<boolean>
  set(key: string, value: V): void
  delete(key: string): void
  clear(): void
  /** Iterates over `[key, value]` pairs in the byte order of the keys, starting at the key `from`. */
  entries(from?: string): AsyncIterable<[string, V]>
}

/**
 * Declares a large map with string keys as a public field of an actor: `seats = map<Seat>()`. Use it instead of a `Map` that grows large,
 * because an ordinary field is loaded and stored whole.
 */
export const map = <V>(): LargeMap<V> => new Entries<V>()

const page = 256
const pageBytes = 4 << 20

/** @internal */
export class Entries<V> implements LargeMap<V> {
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
    const run = running('a map')
    if (run.actor !== this.#owner) throw misuse('not_in_method', 'a map must be a public field of the actor whose method uses it')
    return run
  }

  get(key: string): Promise<V | undefined> {
    const run = this.#run()
    const value = run.link.value({ op: 'get', map: this.#name, key: text('a key', key) }, run) as Promise<V | undefined>
    return run.track('get', value.then(copy => Copies.of(run).watch(this.#name, key, entryOf(run, this.#name, this.#names, copy))))
  }

  has(key: string): Promise<boolean> {
    const run = this.#run()
    const reply = run.link.request({ op: 'get', map: this.#name, key: text('a key', key) }, run)
    return run.track(`${this.#name}.has`, reply.then(m => (m.error ? Promise.reject(errorOf(m.error)) : 'value' in m)))
  }

  set(key: string, value: V): void {
    this.#write({ op: 'put', key: text('a key', key), value: present(`${this.#name}[${key}]`, this.#names ? this.#names.stored(value) : value) }).watch(this.#name, key, value)
  }

  delete(key: string): void {
    this.#write({ op: 'remove', key: text('a key', key) })
  }

  clear(): void {
    this.#write({ op: 'clear' })
  }

  #write(m: { op: string; key?: string; value?: unknown }): Copies {
    const run = this.#run()
    run.effect({ ...m, map: this.#name })
    Copies.of(run).write(this.#name, m.key)
    return Copies.of(run)
  }

  async *entries(from = ''): AsyncGenerator<[string, V]> {
    for (;;) {
      const run = this.#run()
      let more: boolean | undefined
      const scan = { op: 'scan', map: this.#name, key: String(from), limit: page, bytes: pageBytes }
      const found = (await run.track('scan', run.link.value(scan, run, answer => (more = answer.more)))) as [string, unknown, string?][]
      for (const [key, plain, marks] of found) {
        const value = entryOf(run, this.#name, this.#names, received(`${this.#name}[${key}]`, restore(plain, marks) as V))
        yield [key, Copies.of(run).watch(this.#name, key, value)]
      }
      if (found.length < page && !more) return
      from = `${found.at(-1)![0]}\0`
    }
  }

  [Symbol.asyncIterator](): AsyncIterator<[string, V]> {
    return this.entries()
  }
}
