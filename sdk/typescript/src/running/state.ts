// The state of an actor is its fields. Changes are found by comparing them with their recorded text.

import { data, received } from '../values/data.js'
import { FormerNames, type OnBoth } from '../values/former.js'
import { formOf } from '../values/forms.js'
import { PawlError } from '../wire/errors.js'
import { LogField } from './log.js'
import { Entries } from './map.js'
import { addMarks, partsOf, restore, textOf } from '../wire/marks.js'
import type { Fields } from '../wire/messages.js'
import { checkSize, errorOfEncoding } from '../wire/sizes.js'
import { kindOf, readTemporal } from '../wire/temporal.js'

/** Reads a field whose first value has a type that JSON lacks, if its value is recorded without marks. */
interface Codec {
  is(v: unknown): boolean
  in(v: any): unknown
}

const codecs: Codec[] = [
  { is: v => v instanceof Date, in: v => new Date(new Date(v).toISOString()) },
  { is: v => v instanceof Map, in: v => new Map(v) },
  { is: v => v instanceof Set, in: v => new Set(v) },
  { is: v => v instanceof Uint8Array, in: v => Buffer.from(v, 'base64') },
  { is: v => typeof v === 'bigint', in: BigInt },
]

function codecOf(first: unknown): Codec | undefined {
  const kind = kindOf(first)
  return kind ? { is: v => kindOf(v) === kind, in: v => readTemporal(kind, v) } : codecs.find(c => c.is(first))
}

function valueOf(text: string | undefined): unknown {
  if (text === undefined) return undefined
  const [json, marks] = partsOf(text)
  return restore(JSON.parse(json), marks)
}

interface Field {
  codec?: Codec
  names?: FormerNames
  first?: string // the text of its first value
  text?: string // as the engine has it, or first
  recorded: boolean
  rewrites?: boolean // the next commit records it, even if it is unchanged
}

type Change = [name: string, field: Field, text: string | undefined]

/** Returns the encoded fields `set` and `unset` of the message m, to which it adds their marks. */
function membersOf(changes: Change[], m: Fields): string[] {
  const set: string[] = [] // all fields together may be longer than a string
  let unset = ''
  for (const [name, , text] of changes) {
    const [json, marks] = text === undefined ? [] : partsOf(text)
    if (json === undefined) {
      unset += `,${JSON.stringify(name)}`
    } else {
      checkSize(`state "${name}"`, json)
      set.push(`${set.length > 0 ? ',' : ',"set":{'}${JSON.stringify(name)}:`, json)
    }
    if (marks) addMarks(m, `.${name}`, marks)
  }
  if (set.length > 0) set.push('}')
  return unset ? [...set, `,"unset":[${unset.slice(1)}]`] : set
}

const advice = '. If the field is not state, make it private with #'

export class State {
  readonly #fields = new Map<string, Field>()
  readonly #declaresFields: boolean
  #cleared = false // by the present method, which must not record the new first values unless it changes a field

  /** Blank is the state of another new object of the class. */
  constructor(readonly type: string, readonly object: Fields, readonly blank?: State, was?: Record<string, string>) {
    this.#declaresFields = Object.keys(object).some(name => name !== 'id')
    for (const [name, value] of Object.entries(object)) {
      const names = was && FormerNames.of(name, was, object)
      if (value instanceof Entries || value instanceof LogField) {
        value.bind(object, name, names)
        continue
      }
      const field: Field = { codec: codecOf(value), names, recorded: false }
      field.first = field.text = this.#encode(name, field)
      this.#fields.set(name, field)
    }
  }

  #encode(name: string, { codec, names, first }: Field): string | undefined {
    const value = this.object[name]
    if (codec && value != null && !codec.is(value)) throw new PawlError('bad_payload', `${this.type}.${name} must keep the type of its first value, or be null`)
    if (value === undefined && first !== undefined) return 'null\n0u' // unset, it would have its first value again
    try {
      return textOf(data(`${this.type}.${name}`, names ? names.stored(value) : value, advice, !!codec))
    } catch (e) {
      throw errorOfEncoding(`state "${name}"`, e)
    }
  }

  #assign(name: string, { codec, names }: Field, stored: unknown, onBoth?: OnBoth): void {
    const value = codec && stored != null && !codec.is(stored) ? codec.in(stored) : stored
    this.object[name] = names ? names.present(value, onBoth) : value
  }

  /** Also returns the fields that a method has created. */
  #all(): Map<string, Field> {
    for (const name in this.object) if (!this.#fields.has(name)) this.#fields.set(name, { recorded: false })
    return this.#fields
  }

  /** Replaces the fields by the recorded ones. `drops` decides about each value with both names of a field. */
  load(state: Fields, drops?: (name: string, steps: string[]) => boolean): void {
    this.#cleared = false
    for (const name in state) if (!(name in this.object)) this.object[name] = undefined
    for (const [name, field] of this.#all()) {
      field.recorded = Object.hasOwn(state, name)
      field.rewrites = false
      try {
        this.#assign(name, field, field.recorded ? received('it', state[name]) : valueOf(field.first), drops && (steps => drops(name, steps)))
        field.text = this.#encode(name, field)
      } catch (e) {
        throw new PawlError('bad_state', `the recorded ${this.type}.${name} cannot be read: ${(e as Error).message}`)
      }
    }
  }

  /** Has the next commit record a loaded field, which has lost a part. */
  rewrite(name: string): void {
    const field = this.#fields.get(name)
    if (field?.recorded) field.rewrites = true
  }

  /** Returns the forms of the values that have fields. A renamed field has both names, since the code reads both. */
  forms(): Map<string, Fields> {
    const forms = [...this.#fields].map(([name, { names }]) => [name, formOf(this.object[name], names?.stored(this.object[name]))] as const)
    return new Map(forms.flatMap(([name, form]) => (form && Object.keys(form).length > 0 ? [[name, form] as const] : [])))
  }

  names(): string[] {
    return [...this.#all().keys()]
  }

  /** Gives the fields the first values of a new object, since those of this object may be random, or a time. */
  reset(blank: State): void {
    for (const [name, field] of this.#all()) field.first = blank.#fields.get(name)?.first
    this.load({})
    this.#cleared = true
  }

  /** Returns the name of a field that has changed. */
  changed(): string | undefined {
    for (const [name, field] of this.#all()) if (this.#encode(name, field) !== field.text) return name
    return undefined
  }

  /** Reports whether a first value differs from object to object, and is not recorded yet. */
  hasOwnFirstValue(): boolean {
    for (const [name, { recorded, first }] of this.#fields) if (!recorded && first !== this.blank!.#fields.get(name)?.first) return true
    return false
  }

  /** Passes the changes to send, as fields of the message m. Afterwards they count as recorded. */
  commit(m: Fields, send: (members: string[]) => void): void {
    const changes = this.#changes()
    this.#cleared = false
    send(membersOf(changes, m))
    for (const [, field, text] of changes) {
      field.text = text
      field.recorded = true
      field.rewrites = false
    }
  }

  /** Is `commit` for changes that do not count as recorded. */
  peek(m: Fields, send: (members: string[]) => void): void {
    const changes = this.#changes()
    const unchanged = m['op'] === 'activated' ? changes.filter(([, field, text]) => text === field.text).map(([name]) => name) : []
    if (unchanged.length > 0) m['unchanged'] = unchanged
    send(membersOf(changes, m))
  }

  /** First values are recorded with the first change, or at once if they differ from object to object. */
  #changes(): Change[] {
    const changes: Change[] = []
    let due = false
    for (const [name, field] of this.#all()) {
      const text = this.#encode(name, field)
      if (text === field.text && !field.rewrites && (field.recorded || text === undefined)) continue
      due ||= field.rewrites || text !== field.text || (!this.#cleared && text !== this.blank!.#fields.get(name)?.first)
      changes.push([name, field, text])
    }
    if (due) this.#requireDeclaredField(changes[0]![0])
    return due ? changes : []
  }

  /** The engine protects state only in a type that has fields, and knows only the declared ones. */
  #requireDeclaredField(changed: string): void {
    if (this.blank!.#declaresFields) return
    throw new PawlError('bad_payload', `${this.type}.${changed} is assigned, but the class declares no field: give it a first value in the class, such as ${changed} = null${advice}`)
  }

  /** Undoes the changes since the last commit. */
  rollBack(): void {
    for (const [name, field] of this.#all()) {
      try {
        if (this.#encode(name, field) === field.text) continue
      } catch {
        // It holds something that is not data.
      }
      this.#assign(name, field, valueOf(field.text))
    }
  }
}
