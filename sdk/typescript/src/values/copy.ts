// Copies the structure of a value.

import { types } from 'node:util'
import type { Fields } from '../wire/messages.js'
import { isRecord } from './data.js'

type Copies = Map<object, unknown>

/** Returns a copy of all parts that are data. It shares the others, such as a client, and the fields that no encoding sees. */
export function copyOf<T>(value: T, copies?: Copies): T {
  if (typeof value !== 'object' || !value) return value
  return (copies?.get(value) ?? copyObject(value, copies ?? new Map())) as T
}

function copyObject(v: object, copies: Copies): object {
  const noted = <C>(copy: C): C => (copies.set(v, copy), copy)
  if (!Array.isArray(v) && isRecord(v)) return copyMembers(v, noted({ ...v }), copies)
  const name: unknown = v.constructor?.name // test runners have their own copies of the classes
  if (Array.isArray(v) && name === 'Array') {
    const items = noted(v.slice())
    for (let i = 0; i < items.length; i++) if (typeof items[i] === 'object') items[i] = copyOf(items[i], copies)
    return items
  }
  if (types.isSet(v) && name === 'Set') return [...v].reduce((set: Set<unknown>, item) => set.add(copyOf(item, copies)), noted(new Set()))
  if (types.isMap(v) && name === 'Map') return [...v].reduce((map, [key, item]) => map.set(copyOf(key, copies), copyOf(item, copies)), noted(new Map()))
  if (Buffer.isBuffer(v)) return noted(Buffer.from(v))
  if (types.isUint8Array(v) || types.isArrayBuffer(v)) return noted(v.slice(0))
  return types.isDate(v) && (name === 'Date' || Object.getPrototypeOf(v) === Date.prototype) ? noted(new Date(v.getTime())) : v
}

function copyMembers(original: Fields, copy: Fields, copies: Copies): Fields {
  for (const name of Reflect.ownKeys(original)) {
    if (!Object.hasOwn(copy, name)) Object.defineProperty(copy, name, Object.getOwnPropertyDescriptor(original, name)!)
    else if (typeof name === 'string' && typeof copy[name] === 'object') copy[name] = copyOf(copy[name], copies)
  }
  const prototype = Object.getPrototypeOf(original)
  return prototype === Object.prototype ? copy : Object.setPrototypeOf(copy, prototype)
}
