// The members of a recorded value that its schema drops.

import { isDeepStrictEqual } from 'node:util'
import { textOf } from '../wire/marks.js'
import { data, isData, isRecord } from './data.js'

export interface LostMember {
  path: string
  name: string
  member: unknown
  /** Its object has gained another member. */
  isRenamed: boolean
}

const isEmpty = (v: unknown): boolean => !v || (Array.isArray(v) && v.length === 0) || (isRecord(v) && Object.values(v).every(isEmpty))

const membersOf = (v: object): Map<string, unknown> => new Map(Object.entries(v instanceof Map || v instanceof Set ? [...v] : v))

/** Yields the members of one value that are not empty, and that another value lacks. */
export function* lostMembers(recorded: unknown, value: unknown, parent = ''): Generator<LostMember, undefined> {
  if (typeof recorded !== 'object' || typeof value !== 'object' || !recorded || !value || ArrayBuffer.isView(recorded)) return
  const [before, after] = [membersOf(recorded), membersOf(value)]
  const added = [...after].filter(([name]) => !before.has(name)).map(([, member]) => member)
  for (const [name, member] of before) {
    const path = `${parent}.${name}`
    if (after.has(name)) yield* lostMembers(member, after.get(name), path)
    else if (!isEmpty(member) && !added.some(moved => isDeepStrictEqual(moved, member))) yield { path, name, member, isRenamed: added.length > 0 }
  }
}

/** Returns the cause of the waiver which says that a member has had its default. */
export const defaultCause = (name: string, member: unknown): string => `default ${name} ${isData(member) ? textOf(data('', member)) : ''}`
