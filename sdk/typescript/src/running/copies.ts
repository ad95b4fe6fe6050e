// A read of a large map returns a copy. A change of a copy that is not set again is reported.

import { data } from '../values/data.js'
import * as stored from '../values/storedtexts.js'
import { textOf } from '../wire/marks.js'
import type { Run } from './run.js'

/** So many unchanged copies are watched, so that an iteration needs no more memory than a few pages. */
const watched = 1024

interface Copy {
  map: string
  key: string
  text: string | undefined
}

const ofRuns = new WeakMap<Run, Copies>()

function changed(value: object, { text }: Copy): boolean {
  try {
    return textOf(data('', value)) !== text
  } catch {
    return true
  }
}

/** The values of large maps that one run holds. */
export class Copies {
  readonly #all = new Map<object, Copy>()
  readonly #written = new Map<string, number>() // when a map was cleared, or an entry written
  readonly #since = new WeakMap<Copy, number>()
  #clock = 0
  #room = 2 * watched

  static of(run: Run): Copies {
    if (!ofRuns.has(run)) ofRuns.set(run, new Copies())
    return ofRuns.get(run)!
  }

  /** Complains if the run has changed a copy after the last write of its entry. */
  static check(run: Run): void {
    const copies = ofRuns.get(run)
    if (!copies || run.message.read) return
    for (const [value, copy] of copies.#all) {
      if (!copies.#lost(value, copy)) continue
      run.complain('bad_payload', stored.changedCopy(run.type.name, copy.map, copy.key, run.name))
    }
  }

  #lost(value: object, copy: Copy): boolean {
    const written = Math.max(this.#written.get(copy.map) ?? 0, this.#written.get(`${copy.map}\0${copy.key}`) ?? 0)
    return written <= this.#since.get(copy)! && changed(value, copy)
  }

  /** Notes a write of an entry, or without a key of all. */
  write(map: string, key?: string): void {
    this.#written.set(key === undefined ? map : `${map}\0${key}`, ++this.#clock)
  }

  /** Watches a value, which an entry has now. */
  watch<V>(map: string, key: string, value: V): V {
    if (typeof value !== 'object' || !value) return value
    const copy = { map, key, text: textOf(data(`${map}[${key}]`, value)) }
    this.#all.set(value, copy)
    this.#since.set(copy, this.#clock)
    if (this.#all.size > this.#room) {
      for (const [old, its] of [...this.#all].slice(0, -watched)) if (!this.#lost(old, its)) this.#all.delete(old)
      this.#room = 2 * this.#all.size
    }
    return value
  }
}
