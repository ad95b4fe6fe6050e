// Applies schemas to recorded values. In a replay a schema may judge differently: time has passed, or a release has changed it.

import { isDeepStrictEqual } from 'node:util'
import { data, isData, isRecord, valueOf } from '../values/data.js'
import { parsed, type Schema } from '../values/shape.js'
import { PawlError } from '../wire/errors.js'
import type { Run } from './run.js'

/** The note of an accepted value. Both members are absent if the parsed value is not data. */
interface Note {
  unchanged?: true
  parsed?: unknown
}

function noteOf(raw: unknown, value: unknown): unknown {
  return data('the parsed value', isDeepStrictEqual(raw, value) ? { unchanged: true } : isData(value) ? { parsed: value } : {})
}

/** Returns the input of a workflow, or the answer to a question, as the schema has parsed it the first time. */
export async function parsedOnce(run: Run, schema: Schema | undefined, raw: unknown, question?: string): Promise<unknown> {
  const { replay, link } = run
  const [what, name] = question === undefined ? ['input', 'input'] : ['the answer', `answer ${question}`]
  const present = parsed(what, schema, raw)
  if (!schema || !replay) return present
  const [end] = await Promise.allSettled([replay.validate(present)])
  const accepted = end.status === 'fulfilled'
  const lost = accepted && question === undefined && !replay.replays && run.message.from_newer && lostMember(raw, end.value, true)
  if (lost) {
    const remedy = 'deploy that release, or resume the run with --accept recorded to go on without the member'
    return run.park(`a newer release has started the run with input${lost}, which is not in the schema: ${remedy}`)
  }
  const request = { op: 'note', name, value: accepted ? noteOf(raw, end.value) : undefined }
  if (question === undefined && !replay.replays) {
    if (accepted && !run.over) run.effect(request)
    return present
  }
  const reply = await link.request(request, run)
  if (reply.error?.code === 'not_found') return present
  const note = valueOf(reply) as Note
  if (!note.unchanged && !('parsed' in note)) {
    return accepted ? present : run.park(`the schema refuses a value that it has accepted (${end.reason}), and its result was not data: correct the schema, and resume the run`)
  }
  const first = note.unchanged ? raw : note.parsed
  return accepted ? withAddedMembers(first, end.value) : first
}

/** A release may add a member with a default to a schema. */
function withAddedMembers(first: unknown, present: unknown): unknown {
  if (Array.isArray(first) && Array.isArray(present)) return first.map((item, i) => withAddedMembers(item, present[i]))
  if (!isRecord(first) || !isRecord(present)) return first
  return { ...present, ...Object.fromEntries(Object.entries(first).map(([name, member]) => [name, withAddedMembers(member, present[name])])) }
}

/** Returns the result of an action as it is recorded. A replay parses that record, so the schema must not change it again. */
export async function parsedResult(what: string, schema: Schema, raw: unknown): Promise<unknown> {
  const value = await parsed(what, schema, raw)
  if (await parsed(what, schema, value).then(again => isDeepStrictEqual(again, value), () => false)) return value
  throw new PawlError('bad_payload', `the schema for ${what} changes or refuses its own output: transform the value in the action's function`)
}

/** Parses the recorded result of an action. It throws if the result does not fit, or loses a member. */
export async function parsedRecord(what: string, schema: Schema, recorded: unknown, checked: boolean): Promise<unknown> {
  const value = await parsed(what, schema, recorded)
  const lost = lostMember(recorded, value, checked)
  if (lost) throw new PawlError('bad_payload', `${what}${lost} is not in the schema`)
  return value
}

const isEmpty = (v: unknown): boolean => !v || ((Array.isArray(v) || isRecord(v)) && Object.keys(v).length === 0)

/** Returns the path of a recorded member that the parsed value lacks. Unless strict, a loss counts only beside a new member, as after a rename. */
function lostMember(recorded: unknown, value: unknown, strict: boolean): string | undefined {
  if (typeof recorded !== 'object' || typeof value !== 'object' || !recorded || !value || ArrayBuffer.isView(recorded)) return undefined
  const [before, after] = [membersOf(recorded), membersOf(value)]
  const added = [...after].filter(([name]) => !before.has(name)).map(([, member]) => member)
  for (const [name, member] of before) {
    const inner = lostMember(member, after.get(name), strict)
    if (inner) return `.${name}${inner}`
    if (after.has(name) || isEmpty(member) || added.some(moved => isDeepStrictEqual(moved, member))) continue
    if (strict || added.length > 0) return `.${name}`
  }
  return undefined
}

const membersOf = (v: object): Map<string, unknown> => new Map(Object.entries(v instanceof Map || v instanceof Set ? [...v] : v))
