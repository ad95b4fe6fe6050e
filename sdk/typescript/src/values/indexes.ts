// The declaration of an index.

import { Marked } from '../wire/marks.js'
import { text, type Fields } from '../wire/messages.js'
import { data, isData } from './data.js'

/** An index that is sorted by several fields, or has a condition: `{ fields: ['seller', 'ends'], where: { status: 'open' } }`. */
export interface Index {
  fields: readonly string[]
  /** The index has only the actors whose fields have these values. A search repeats the condition. */
  where?: Readonly<Record<string, unknown>>
}

/** Returns a value as an index compares it. */
export function indexed(v: unknown): unknown {
  const encoded = data('the value', v)
  return encoded instanceof Marked ? encoded.plain : encoded
}

/** Encodes the values of `where`. To leave out an undefined one would find more actors. */
export function equalities(where: object | undefined): Fields | undefined {
  return where && Object.fromEntries(Object.entries(where).map(([field, value]) => {
    if (value === undefined) throw new TypeError(`where has no value for ${field}: pass one, or null`)
    return [field, indexed(value)]
  }))
}

/** Returns an index as a hello has it. Blank is a new object of the class. */
export function described(index: string | Index, blank: Fields): string | Fields {
  if (typeof index === 'string') return index
  if (!Array.isArray(index?.fields)) throw new TypeError("an index is the name of a field, or an object such as { fields: ['seller', 'ends'] }")
  const fields = index.fields.map(field => text('a field', field))
  const first = [...fields, ...Object.keys(index.where ?? {})].filter(field => isData(blank[field])).map(field => [field, indexed(blank[field])])
  return { fields, where: equalities(index.where), first: Object.fromEntries(first) }
}
