// Data are values that come back as they were. Anything else is refused, never changed.

import { types } from 'node:util'
import { errorOf, PawlError } from '../wire/errors.js'
import { Marked, MarkWriter, nameMark } from '../wire/marks.js'
import type { Fields, Message } from '../wire/messages.js'
import { errorOfEncoding } from '../wire/sizes.js'
import { kindOf, writeTemporal } from '../wire/temporal.js'
import { lazyFlaw } from './lazy.js'

const maxDepth = 200

const exact = (n: number): boolean => Math.abs(n) <= Number.MAX_SAFE_INTEGER || (Math.abs(n) >= 1e21 && Number.isFinite(n))

// The fast path of JSON.stringify in V8 ends the process for a string of 2^27 characters. It is not taken for a Marked, which has toJSON.
const longestPlain = 1 << 24

/** Reports whether JSON alone brings a value back. */
function isPlain(v: unknown, depth: number): boolean {
  if (typeof v !== 'object') return typeof v === 'string' ? v.length <= longestPlain : typeof v === 'boolean' || (typeof v === 'number' && exact(v) && !Object.is(v, -0))
  if (v === null) return true
  if (depth > maxDepth) return false
  const prototype = Object.getPrototypeOf(v)
  if (prototype === Array.prototype) {
    for (const item of v as unknown[]) if (!isPlain(item, depth + 1)) return false
    return true
  }
  if (prototype !== Object.prototype) return false
  for (const key in v) if (!isPlain((v as Fields)[key], depth + 1)) return false
  return true
}

/** A part of a value that is not data. Each level adds its name to the path. */
class Flaw {
  readonly path: string[] = []
  constructor(readonly reason: string) {}
}

/** Converts one value to plain JSON, and marks the parts that JSON lacks. */
class Encoder extends MarkWriter {
  value(v: unknown, depth: number): unknown {
    this.next()
    switch (typeof v) {
      case 'string':
      case 'boolean':
        return v
      case 'undefined':
        return this.mark('u', null)
      case 'bigint':
        return this.mark('i', String(v))
      case 'number':
        if (!Number.isFinite(v)) throw new Flaw(`is ${v}, which JSON does not have: use null`)
        if (!exact(v)) throw new Flaw(`is ${v}, too large for an exact number: use a bigint or a string`)
        return Object.is(v, -0) ? this.mark('z', 0) : v
      case 'object':
        if (depth > maxDepth) throw new Flaw(`has more than ${maxDepth} levels, or contains itself: refer to objects by their ids`)
        return v && this.#object(v, depth)
    }
    throw new Flaw(`is a ${typeof v}, which is not data`)
  }

  /** It goes by the names of classes, since test runners have their own copies of them. */
  #object(v: object, depth: number): unknown {
    const prototype = Object.getPrototypeOf(v)
    if (!prototype) return this.#members(this.mark('n', v as Fields), depth)
    if (!Array.isArray(v) && !Object.getPrototypeOf(prototype)) return this.#members(v as Fields, depth)
    const name = prototype.constructor?.name
    if (Array.isArray(v) && name === 'Array') return this.#items(v, depth)
    if (types.isSet(v) && name === 'Set') return this.#items(this.mark('S', [...v]), depth)
    if (types.isMap(v) && name === 'Map') return this.#map(v, depth)
    if (Buffer.isBuffer(v)) return this.mark('B', v.toString('base64'))
    if (types.isUint8Array(v) && name === 'Uint8Array') return this.mark('Y', Buffer.from(v.buffer, v.byteOffset, v.length).toString('base64'))
    if (types.isArrayBuffer(v)) return this.mark('A', Buffer.from(v).toString('base64'))
    if (types.isDate(v) && (name === 'Date' || prototype === Date.prototype)) {
      if (Number.isNaN(v.getTime())) throw new Flaw('is an invalid Date: use null')
      return this.mark('d', v.toISOString())
    }
    const kind = kindOf(v)
    if (kind) {
      const [text, notes] = writeTemporal(kind, v)
      for (const note of notes) this.mark(note, text)
      return text
    }
    throw new Flaw(types.isPromise(v) ? 'is a Promise: add the missing await' : (lazyFlaw(v) ?? `is a ${name}, which is not data: use plain objects and arrays`))
  }

  #at(place: string | number, v: unknown, depth: number): unknown {
    try {
      return this.value(v, depth + 1)
    } catch (e) {
      if (e instanceof Flaw && depth < 8) e.path.unshift(typeof place === 'number' ? `[${place}]` : `.${place}`)
      throw e
    }
  }

  #items(items: unknown[], depth: number): unknown[] {
    const plain = []
    for (let i = 0; i < items.length; i++) plain.push(this.#at(i, items[i], depth))
    return plain
  }

  /** Other languages see an undefined field of an object as absent, and one of a Map as null. */
  #members(object: Fields, depth: number, ofMap = false): Fields {
    const entries = Object.entries(object).filter(([name, v]) => v !== undefined || ofMap || this.mark(nameMark(name), false))
    for (const entry of entries) {
      this.next() // the name
      entry[1] = this.#at(entry[0], entry[1], depth)
    }
    return Object.fromEntries(entries)
  }

  /** A Map with strings or integers as its keys is an object. Any other is an array of pairs. */
  #map(map: Map<unknown, unknown>, depth: number): unknown {
    const keys = [...map.keys()]
    const kind = keys.every(key => typeof key === 'string') ? 'M' : keys.every(Number.isSafeInteger) && 'N'
    if (!kind || (depth === 0 && this.pairs)) return this.#items(this.mark('P', [...map]), depth)
    const object = Object.fromEntries(map)
    const places = new Map(Object.keys(object).map((name, i) => [name, i])) // an object sorts the names that are integers
    const order = keys.map(key => places.get(String(key)))
    return this.#members(this.mark(order.every((place, i) => place === i) ? kind : kind + order.join(' '), object), depth, true)
  }

  constructor(readonly pairs: boolean) {
    super()
  }
}

/**
 * Returns v in the form for a message: itself if it is plain JSON, and otherwise a Marked. It throws if v is
 * not data. With pairs, a Map is an array of pairs whatever its keys are.
 */
export function data(what: string, v: unknown, advice = '', pairs = false): unknown {
  if (v === undefined || isPlain(v, 0)) return v
  const encoder = new Encoder(pairs)
  try {
    return new Marked(encoder.value(v, 0), encoder.marks)
  } catch (e) {
    throw e instanceof Flaw ? new PawlError('bad_payload', `${what}${e.path.join('')} ${e.reason}${advice}`) : errorOfEncoding(what, e)
  }
}

export function isData(v: unknown): boolean {
  try {
    data('', v)
    return true
  } catch {
    return false
  }
}

/** Reports whether v is an object without a class. */
export const isRecord = (v: unknown): v is Fields => typeof v === 'object' && !!v && !Object.getPrototypeOf(Object.getPrototypeOf(v) ?? Object.prototype)

/** Is `data` for a value that is only compared and shown. Equal sets and maps give equal JSON, whatever their order. */
export function comparable(what: string, v: unknown): unknown {
  const encoded = data(what, v ?? null)
  return encoded instanceof Marked ? data(what, sorted(v)) : encoded
}

function sorted(v: unknown): unknown {
  const inOrder = <T>(items: T[]): T[] => items.map(item => sorted(item) as T)
    .map(item => ({ item, text: JSON.stringify(data('', [item])) }))
    .sort((a, b) => Number(a.text > b.text) - Number(a.text < b.text))
    .map(({ item }) => item)
  if (types.isSet(v)) return inOrder([...v])
  if (types.isMap(v)) return new Map(inOrder([...v]))
  if (Array.isArray(v)) return v.map(sorted)
  return isRecord(v) ? Object.fromEntries(Object.keys(v).sort().map(name => [name, sorted(v[name])])) : v
}

/** Is `data` for a place that must have a value. */
export const present = (what: string, v: unknown): unknown => (v === undefined ? new Marked(null, '0u') : data(what, v))

/** Returns a value that has arrived, or throws if it is not data. */
export function received<T>(what: string, v: T): T {
  data(what, v)
  return v
}

/** Returns the value of the engine's answer, or throws its error. */
export function valueOf(answer: Message): unknown {
  if (answer.error) throw errorOf(answer.error)
  return received('the result', answer.value)
}
