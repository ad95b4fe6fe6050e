// Marks restore the parts of a value that JSON lacks. They travel beside it: see the protocol.

import type { Fields, Message } from './messages.js'
import { readTemporal } from './temporal.js'

/** Plain JSON with its marks. */
export class Marked {
  constructor(readonly plain: unknown, readonly marks: string) {}

  toJSON(): unknown {
    return this.plain
  }
}

/** Collects marks while the values and names of plain JSON are counted in their order. */
export class MarkWriter {
  marks = ''
  #skipped = -1

  protected next(): void {
    this.#skipped++
  }

  /** Marks the value that was counted last, and returns its second argument. */
  protected mark<T>(note: string, result: T): T {
    this.marks += `${this.marks && ','}${this.#skipped}${note}`
    this.#skipped = 0
    return result
  }
}

/** Returns the note for a field of an object that is undefined. */
export const nameMark = (name: string): string => JSON.stringify(name).replaceAll(',', '\\u002c')

const bytes = (plain: unknown): Buffer => Buffer.from(plain as string, 'base64')

function mapOf(object: Fields, order: string, key: (name: string) => unknown): Map<unknown, unknown> {
  const names = Object.keys(object)
  return new Map((order ? order.split(' ').map(i => names[Number(i)]!) : names).map(name => [key(name), object[name]]))
}

function apply(note: string, v: unknown): unknown {
  if (note[0] === '"') return Object.defineProperty(v, JSON.parse(note), { value: undefined, enumerable: true, writable: true, configurable: true })
  switch (note[0]) {
    case 'u': return undefined
    case 'z': return -0
    case 'i': return BigInt(v as string)
    case 'd': return new Date(v as string)
    case 'T': return readTemporal(note.slice(1), v)
    case 'n': return Object.setPrototypeOf(v, null)
    case 'B': return bytes(v)
    case 'Y': return new Uint8Array(bytes(v))
    case 'A': return new Uint8Array(bytes(v)).buffer
    case 'S': return new Set(v as unknown[])
    case 'P': return new Map(v as [unknown, unknown][])
    case 'M': return mapOf(v as Fields, note.slice(1), String)
    case 'N': return mapOf(v as Fields, note.slice(1), Number)
  }
  return v // the note is that of another language
}

/** Returns the value that plain JSON and its marks stand for. It changes the JSON. */
export function restore(plain: unknown, marks: string | undefined): unknown {
  if (!marks) return plain
  const notes = new Map<number, string[]>()
  let place = 0
  for (const [, skipped, note] of marks.matchAll(/(\d+)([^,]+)/g)) {
    place += Number(skipped)
    if (!notes.get(place)?.push(note!)) notes.set(place, [note!])
  }
  place = 0
  const visit = (v: unknown): unknown => {
    const own = notes.get(place++)
    if (Array.isArray(v)) v = v.map(visit)
    else if (typeof v === 'object' && v) {
      for (const [name, member] of Object.entries(v)) {
        place++
        ;(v as Fields)[name] = visit(member)
      }
    }
    return own ? own.reduce((value: unknown, note) => apply(note, value), v) : v
  }
  try {
    return visit(plain)
  } catch {
    return Symbol('the marks do not fit') // it is not data, so only its own call fails
  }
}

/** Restores the values of a message of the engine. */
export function restored(m: Message & { marks?: Record<string, string> }): Message {
  for (const place in m.marks) {
    const [holder, name] = place[0] === '.' ? [m.state!, place.slice(1)] : [m as unknown as Fields, place]
    holder[name] = restore(holder[name], m.marks[place])
  }
  return m
}

/** Adds the marks of a value to a message. */
export function addMarks(m: Fields, place: string, marks: string): void {
  ;((m['marks'] ??= {}) as Fields)[place] = marks
}

/** Adds the marks of its values to a message of the application. */
export function mark(m: Fields): void {
  const add = (place: string, v: unknown) => v instanceof Marked && v.marks && addMarks(m, place, v.marks)
  add('input', m['input'])
  add('value', m['value'])
  add('tail', (m['tail'] as Fields | undefined)?.['input'])
  add('undo', (m['undo'] as Fields | undefined)?.['input'])
}

/** Returns one text for a result of `data`, by which it can be compared and restored. */
export const textOf = (v: unknown): string | undefined => (v instanceof Marked && v.marks ? `${JSON.stringify(v)}\n${v.marks}` : JSON.stringify(v))

/** Returns the JSON and the marks of such a text. */
export const partsOf = (text: string): [json: string, marks?: string] => text.split('\n') as [string, string?]

/** In the recorded form of a value, its marks follow this text as white space: a space for each bit 0, and a tab for each 1. */
const marksBegin = '\t \t\t  \t\t'

/** Returns a result of `data` as the engine records it. Other readers see plain JSON. */
export function recorded(v: unknown): string {
  if (!(v instanceof Marked && v.marks)) return JSON.stringify(v)
  const bits = [...Buffer.from(v.marks)].map(byte => byte.toString(2).padStart(8, '0')).join('')
  return JSON.stringify(v) + marksBegin + bits.replaceAll('0', ' ').replaceAll('1', '\t')
}

/** Returns the value that a recorded text stands for. */
export function fromRecorded(text: string): unknown {
  const bits = text.slice(text.trimEnd().length + marksBegin.length).replaceAll(' ', '0').replaceAll('\t', '1')
  return restore(JSON.parse(text), Buffer.from((bits.match(/.{8}/g) ?? []).map(byte => parseInt(byte, 2))).toString())
}
