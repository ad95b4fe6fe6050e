// Finds the fields of an input that its schema strips. A field is suspect if the parsed value lacks it. A transformation may have read it
// all the same, so it counts only if the parsed value does not depend on it.

import { isDeepStrictEqual, types } from 'node:util'
import type { Fields } from '../wire/messages.js'
import { isRecord } from './data.js'
import { isEmpty } from './members.js'
import { inputShapeOf, parsed, type Schema } from './shape.js'

/** A field of a value that is not empty, and for which the code has no place. */
export interface Lack {
  /** With `*` for a key of a map, and none for an index. */
  steps: string[]
  /** Its object lacks a field that the code has. */
  isRenamed: boolean
}

export const pathOf = ({ steps }: Lack): string => steps.filter(step => step !== '*').join('.')

interface Suspect extends Lack {
  owner: Fields
}

/** The keywords of a JSON Schema that lead to fields. */
interface Shape {
  properties?: Record<string, Shape>
  additionalProperties?: Shape | boolean
  items?: Shape
  anyOf?: Shape[]
  oneOf?: Shape[]
  allOf?: Shape[]
}

const rejected = Symbol('rejected')
const junk = { '\0': ['\0'] } // no code reads it as it would a real value

const alternatives = (shape: Shape | boolean | undefined): Shape[] =>
  typeof shape === 'object' ? [shape, ...[shape.anyOf, shape.oneOf, shape.allOf].flatMap(list => list ?? []).flatMap(alternatives)] : []

const isCollection = (v: unknown): v is unknown[] | Set<unknown> => Array.isArray(v) || types.isSet(v)
const isObject = (v: unknown): v is Fields => typeof v === 'object' && !!v && !isCollection(v)
const isBlank = (v: unknown): boolean => isEmpty(v) || ((types.isMap(v) || types.isSet(v)) && v.size === 0)

/** Kept is the parsed form of raw, if there is one. The shapes stand in for it. */
function* suspects(raw: unknown, kept: unknown, shapes: Shape[], steps: string[]): Generator<Suspect, undefined> {
  if (isCollection(raw)) {
    const [items, below] = [isCollection(kept) ? [...kept] : [], shapes.flatMap(shape => alternatives(shape.items))]
    for (const [i, item] of [...raw].entries()) yield* suspects(item, items[i], below, steps)
  } else if (types.isMap(raw)) {
    for (const [key, member] of raw) yield* suspects(member, types.isMap(kept) ? kept.get(key) : undefined, [], [...steps, '*'])
  } else if (isRecord(raw)) {
    yield* suspectsOfObject(raw, isObject(kept) ? kept : undefined, shapes, steps)
  }
}

function* suspectsOfObject(raw: Fields, kept: Fields | undefined, shapes: Shape[], steps: string[]): Generator<Suspect, undefined> {
  const declared = shapes.flatMap(shape => Object.entries(shape.properties ?? {}))
  const further = shapes.flatMap(shape => alternatives(shape.additionalProperties))
  const isClosed = shapes.some(shape => shape.properties) && !shapes.some(shape => shape.additionalProperties)
  const own = declared.length > 0 && !(kept && shapes.length > 1) ? declared.map(([name]) => name) : Object.keys(kept ?? {})
  const isRenamed = own.some(name => !Object.hasOwn(raw, name))
  for (const [name, member] of Object.entries(raw)) {
    const below = declared.filter(([other]) => other === name).flatMap(([, shape]) => alternatives(shape))
    const isMissing = kept ? !(name in kept) : isClosed && below.length === 0
    if (isMissing && !isBlank(member)) yield { steps: [...steps, name], isRenamed, owner: raw }
    const isKey = below.length === 0 && further.length > 0
    yield* suspects(member, kept?.[name], isKey ? further : below, [...steps, isKey ? '*' : name])
  }
}

/** Returns a copy of a value in which each object has been edited. */
function edited(v: unknown, edit: (original: Fields, copy: Fields) => void): unknown {
  if (Array.isArray(v)) return v.map(item => edited(item, edit))
  if (types.isSet(v)) return new Set([...v].map(item => edited(item, edit)))
  if (types.isMap(v)) return new Map([...v].map(([key, member]) => [key, edited(member, edit)]))
  if (!isRecord(v)) return v
  const copy = Object.fromEntries(Object.entries(v).map(([name, member]) => [name, edited(member, edit)]))
  edit(v, copy)
  return copy
}

/** Compares a probe with the parts that two parsings share. A default that differs each time says nothing. */
function differs(before: unknown, after: unknown, probe: unknown): boolean {
  if (isDeepStrictEqual(before, after)) return !isDeepStrictEqual(before, probe)
  if (typeof before !== 'object' || typeof after !== 'object' || !before || !after) return probe === rejected
  if (typeof probe !== 'object' || !probe) return true
  return Object.entries(before).some(([name, part]) => differs(part, (after as Fields)[name], (probe as Fields)[name]))
}

/** Parses an edited copy, since a schema may change its input. */
const tried = (schema: Schema, raw: unknown, edit: (original: Fields, copy: Fields) => void = () => {}): Promise<unknown> =>
  parsed('input', schema, edited(raw, edit)).catch(() => rejected)

async function isRead(schema: Schema, raw: unknown, group: Suspect[]): Promise<boolean> {
  const [name, owners] = [group[0]!.steps.at(-1)!, new Set(group.map(({ owner }) => owner))]
  const before = await tried(schema, raw)
  const without = await tried(schema, raw, (original, copy) => void (owners.has(original) && delete copy[name]))
  const spoiled = await tried(schema, raw, (original, copy) => void (owners.has(original) && (copy[name] = junk)))
  const after = await tried(schema, raw)
  return differs(before, after, without) || differs(before, after, spoiled)
}

/** Returns the fields of an input that a schema does not read, and that count. The schema need not accept the input. */
export async function unreadBy(schema: Schema, raw: unknown, counts: (lack: Lack) => boolean): Promise<Lack[]> {
  const kept = await tried(schema, raw)
  const found = Map.groupBy(suspects(raw, kept, alternatives(inputShapeOf(schema)), []), ({ steps }) => steps.join('.'))
  const lacks: Lack[] = []
  for (const group of found.values()) {
    const lack = { steps: group[0]!.steps, isRenamed: group.some(suspect => suspect.isRenamed) }
    if (counts(lack) && (kept === rejected || !(await isRead(schema, raw, group)))) lacks.push(lack)
  }
  return lacks
}
