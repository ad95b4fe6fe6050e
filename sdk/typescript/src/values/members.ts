// The fields of a recorded value that its schema drops.

import { isDeepStrictEqual } from 'node:util'
import { isRecord } from './data.js'

export interface LostMember {
  path: string
  /** The path without the indexes of lists. It is empty for an item of a list. */
  place: string
  name: string
  member: unknown
  /** Its object has gained another field. */
  isRenamed: boolean
}

export const isEmpty = (v: unknown): boolean => !v || (Array.isArray(v) && v.length === 0) || (isRecord(v) && Object.values(v).every(isEmpty))

const membersOf = (v: object): Map<string, unknown> => new Map(Object.entries(v instanceof Map || v instanceof Set ? [...v] : v))

const below = (place: string, name: string): string => (place ? `${place}.${name}` : name)

/** Yields the fields of one value that are not empty, and that another value lacks. */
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

/** The keywords of a JSON Schema that name fields. */
interface Shape {
  properties?: Record<string, Shape>
  additionalProperties?: unknown
  items?: Shape
}

/** Yields the places of the fields of a value that are not empty, and that its JSON Schema does not name. The schema need not accept the value. */
export function* lostByShape(recorded: unknown, shape: Shape | undefined, parent = ''): Generator<string, undefined> {
  if (Array.isArray(recorded) && shape?.items) for (const item of recorded) yield* lostByShape(item, shape.items, parent)
  const properties = shape?.properties
  if (!isRecord(recorded) || !properties) return
  for (const [name, member] of Object.entries(recorded)) {
    if (Object.hasOwn(properties, name)) yield* lostByShape(member, properties[name], below(parent, name))
    else if (!isEmpty(member) && !shape.additionalProperties) yield below(parent, name)
  }
}

/** Reports whether a JSON Schema names a field that a value lacks. */
export function lacksMember(recorded: unknown, shape: Shape | undefined): boolean {
  if (Array.isArray(recorded)) return recorded.some(item => lacksMember(item, shape?.items))
  return isRecord(recorded) && Object.entries(shape?.properties ?? {}).some(([name, part]) => !Object.hasOwn(recorded, name) || lacksMember(recorded[name], part))
}

/** Returns the shape of a parsed value, for a schema that has no JSON Schema, or one with unions or references. */
export function shapeLike(value: unknown): Shape {
  if (Array.isArray(value)) return { items: shapeLike(value[0]) }
  return isRecord(value) ? { properties: Object.fromEntries(Object.entries(value).map(([name, member]) => [name, shapeLike(member)])) } : {}
}
