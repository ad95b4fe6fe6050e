// The conversions between the versions of an actor's state. The engine decides when they run, and applies their results.

import { data, isRecord, received } from '../values/data.js'
import { addMarks, Marked } from '../wire/marks.js'
import type { Fields, Message } from '../wire/messages.js'

/** The conversions of a class. The constructor throws if they have a mistake. */
export class Conversions {
  readonly versions: number[] = []

  /** Collections names the maps and logs of the class. */
  constructor(type: string, readonly byVersion: Record<number, (old: any) => object>, readonly collections: string[]) {
    for (const [to, convert] of Object.entries(byVersion)) {
      if (!/^\d{1,9}$/.test(to) || typeof convert !== 'function') throw new TypeError(`static conversions of ${type} must have a function for each number of a version, as in { 2: old => ({ ... }) }`)
      this.versions.push(Number(to))
    }
  }

  /** Returns the fields of the answer to a message `convert`. It runs code of the application. */
  answer({ state_version: to, state }: Message): Fields {
    const reads = new Set<string>()
    const old = new Proxy(state!, {
      get(fields, name) {
        if (typeof name !== 'string' || !Object.hasOwn(fields, name)) return undefined
        reads.add(name)
        return received(name, fields[name])
      },
      set() {
        throw new TypeError('it assigns a field of its argument: return the new fields')
      },
      deleteProperty() {
        throw new TypeError('it deletes a field of its argument: read that field, and do not return it')
      },
    })
    const result = this.byVersion[to!]!(old)
    if (!isRecord(result)) throw new TypeError('it must return a plain object with the new fields, and cannot be async')
    const [set, unset]: [Fields, string[]] = [{}, []]
    const answer: Fields = { set, unset }
    for (const [name, value] of Object.entries(result)) {
      if (this.collections.includes(name)) throw new TypeError(`it returns ${name}, but can only return fields with a single value`)
      const encoded = data(name, value)
      if (encoded === undefined) unset.push(name)
      else set[name] = encoded
      if (encoded instanceof Marked && encoded.marks) addMarks(answer, `.${name}`, encoded.marks)
    }
    return { ...answer, reads: [...reads] }
  }
}
