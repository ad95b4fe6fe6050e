// The members of a recorded value that its schema drops.

import { isDeepStrictEqual } from 'node:util'
import { textOf } from '../wire/marks.js'
import { data, isData, isRecord } from './data.js'

export interface LostMember {
  path: string
  /** The path without the indexes of lists. It is empty for an item of a list. */
  place: string
  name: string
  member: unknown
  /** Its object has gained another member. */
  isRenamed: boolean
}

const isEmpty = (v: unknown): boolean => !v || (Array.isArray(v) && v.length === 0) || (isRecord(v) && Object.values(v).every(isEmpty))

const membersOf = (v: object): Map<string, unknown> => new Map(Object.entries(v instanceof Map || v instanceof Set ? [...v] : v))

const below = (place: string, name: string): string => (place ? `${place}.${name}` : name)

/** Yields the members of one value that are not empty, and that another value lacks. */
export function* lostMembers(recorded: unknown, value: unknown, parent = '', parentPlace = ''): Generator<LostMember, undefined> {
  if (typeof recorded !== 'object' || typeof value !== 'object' || !recorded || !value || ArrayBuffer.isView(recorded)) return
  const [before, after] = [membersOf(recorded), membersOf(value)]
  const added = [...after].filter(([name]) => !before.has(name)).map(([, member]) => member)
  for (const [name, member] of before) {
    const path = `${parent}.${name}`
    const place = isRecord(recorded) ? below(parentPlace, name) : ''
    if (after.has(name)) yield* lostMembers(member, after.get(name), path, place || parentPlace)
    else if (!isEmpty(member) && !added.some(moved => isDeepStrictEqual(moved, member))) yield { path, place, name, member, isRenamed: added.length > 0 }
  }
}

/** The keywords of a JSON Schema that name members. */
interface Shape {
  properties?: Record<string, Shape>
  additionalProperties?: unknown
  items?: Shape
}

/** Yields the members of a value that are not empty, and that its JSON Schema does not name. It needs no value that the schema accepts. */
export function* lostByShape(recorded: unknown, shape: Shape | undefined, parent = ''): Generator<Pick<LostMember, 'place' | 'isRenamed'>, undefined> {
  if (Array.isArray(recorded) && shape?.items) for (const item of recorded) yield* lostByShape(item, shape.items, parent)
  const properties = shape?.properties
  if (!isRecord(recorded) || !properties) return
  const isRenamed = Object.keys(properties).some(name => !Object.hasOwn(recorded, name))
  for (const [name, member] of Object.entries(recorded)) {
    if (Object.hasOwn(properties, name)) yield* lostByShape(member, properties[name], below(parent, name))
    else if (!isEmpty(member) && !shape.additionalProperties) yield { place: below(parent, name), isRenamed }
  }
}

/** Returns the cause of the waiver which says that a member has had its default. */
export const defaultCause = (name: string, member: unknown): string => `default ${name} ${isData(member) ? textOf(data('', member)) : ''}`
