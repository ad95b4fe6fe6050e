// Records the changes that a tool or a callback makes to a context, and makes them again in a replay.
// A change is made again only where the context has the value from before the change. So a context that outlives an attempt
// is not changed twice, and the changes of parallel tools may be replayed in any order.

import { createHash } from 'node:crypto'
import { isData, isRecord } from '../values/data.js'
import * as stored from '../values/storedtexts.js'
import { logOnce } from '../wire/logging.js'
import type { Fields } from '../wire/messages.js'
import { context } from '../running/context.js'

/** @internal The path, the digest of the old value, and the new value unless the field was removed. */
export type Change = [path: unknown[], before: string, ...after: unknown[]]

/** A value, and its fields at one moment. */
interface View {
  value?: unknown
  members?: Map<unknown, View>
}

const mostValues = 50_000 // in one view; they are compared for each step

/** @internal */
export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 26)

/** Returns undefined for a scalar, and for an object that is not data, such as a client. */
function membersOf(value: unknown): [unknown, unknown][] | undefined {
  if (value instanceof Map || value instanceof Set || Array.isArray(value)) return [...value.entries()]
  return isRecord(value) ? Object.entries(value) : undefined
}

function viewOf(root: unknown): View {
  const path = new Set<unknown>()
  let room = mostValues
  const visit = (value: unknown): View => {
    const entries = path.has(value) ? undefined : membersOf(value)
    if (!entries) return { value }
    if (entries.length > room) {
      reportLoss(stored.contextTooLarge(mostValues))
      return { value }
    }
    room -= entries.length
    path.add(value)
    const members = new Map(entries.map(([key, member]) => [key, visit(member)]))
    path.delete(value)
    return { value, members }
  }
  return visit(root)
}

function fingerprint({ value, members }: View): string {
  if (members) return digestOf([...members].map(([key, member]) => fingerprint({ value: key }) + fingerprint(member)).join())
  return digestOf(Object(value) === value ? '' : `${typeof value} ${String(value)}`)
}

function* differences(old: View, now: View, path: unknown[]): Generator<Change> {
  if (!Object.is(old.value, now.value)) yield [path, fingerprint(old), now.value]
  else if (old.members && now.members) {
    for (const [key, member] of now.members) yield* differences(old.members.get(key) ?? {}, member, [...path, key])
    for (const [key, member] of [...old.members].reverse()) if (!now.members.has(key)) yield [[...path, key], fingerprint(member)]
  }
}

function memberOf(owner: unknown, key: unknown): unknown {
  if (owner instanceof Set) return owner.has(key) ? key : undefined
  return owner instanceof Map ? owner.get(key) : Object.getOwnPropertyDescriptor(Object(owner), key as string)?.value
}

/** Makes a change if the field has its old value. */
function applied(root: unknown, [path, before, ...recorded]: Change): boolean {
  const [owner, key, after] = [path.slice(0, -1).reduce(memberOf, root), path.at(-1), structuredClone(recorded)]
  if (Object(owner) !== owner || key === '__proto__' || fingerprint(viewOf(memberOf(owner, key))) !== before) return false
  if (Array.isArray(owner)) {
    if ((key as number) > owner.length) return false
    owner.splice(key as number, 1, ...after)
  } else if (after.length === 0) return owner instanceof Map || owner instanceof Set ? owner.delete(key) : delete (owner as Fields)[key as string]
  else if (owner instanceof Map) owner.set(key, after[0])
  else if (owner instanceof Set) owner.add(key)
  else (owner as Fields)[key as string] = after[0]
  return true
}

/** @internal A context that open steps may change. Each change goes into the record of the next step that ends. */
export class Tracked {
  steps = 0
  #view?: View // undefined while the steps only replay
  #unrecorded: Change[] = []
  #waiting: Change[] = [] // for the change of another open step

  constructor(readonly root: unknown) {}

  begin(): void {
    this.#view ??= viewOf(this.root)
  }

  /** Returns the changes that no record has. */
  changes(): Change[] {
    const changes = [...this.#unrecorded.splice(0), ...differences(this.#view!, (this.#view = viewOf(this.root)), [])]
    const odd = changes.find(change => !isData(change))
    if (!odd) return structuredClone(changes)
    reportLoss(stored.contextWithoutData(String(odd[0][0])))
    return [] // the others may depend on it, as a flag does on a connection
  }

  replay(changes: Change[]): void {
    if (this.#view) this.#unrecorded = this.changes()
    this.#waiting = [...changes, ...this.#waiting]
    for (let count = -1; count !== this.#waiting.length; ) {
      count = this.#waiting.length
      this.#waiting = this.#waiting.filter(change => !applied(this.root, change))
    }
    this.#view &&= viewOf(this.root)
  }
}

/** @internal The contexts of the open steps. */
export class Memory {
  readonly #tracked = new Map<unknown, Tracked>()

  async tracking<T>(root: unknown, step: (tracked: Tracked) => Promise<T>): Promise<T> {
    const tracked = this.#tracked.get(root) ?? new Tracked(root)
    this.#tracked.set(root, tracked)
    tracked.steps++
    try {
      return await step(tracked)
    } finally {
      if (--tracked.steps === 0) this.#tracked.delete(root)
    }
  }
}

/** Stops the run, whose replay would continue with another context. */
function reportLoss(text: string): void {
  const run = context.getStore()?.run
  if (run) run.complain('bad_payload', text)
  else logOnce('warn', text)
}
