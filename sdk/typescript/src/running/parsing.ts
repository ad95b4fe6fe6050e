// Applies schemas to recorded values. In a replay a schema may judge differently: time has passed, or a release has changed it.

import { isDeepStrictEqual } from 'node:util'
import { data, isData, isRecord, valueOf } from '../values/data.js'
import { lostMembers } from '../values/members.js'
import { withoutValues } from '../values/problem.js'
import { incomplete, parsed, type Schema } from '../values/shape.js'
import * as stored from '../values/storedtexts.js'
import { PawlError } from '../wire/errors.js'
import { reportReading } from './reading.js'
import type { Run } from './run.js'

/** The note of an accepted value. Both fields are absent if the parsed value is not data. */
interface Note {
  unchanged?: true
  parsed?: unknown
}

function noteOf(raw: unknown, value: unknown): unknown {
  return data('the parsed value', isDeepStrictEqual(raw, value) ? { unchanged: true } : isData(value) ? { parsed: value } : {})
}

/** Returns the input of a workflow, or the answer to a `Question`, as the schema has parsed it the first time. */
export async function parsedOnce(run: Run, schema: Schema | undefined, raw: unknown, question?: { name: string; id: string }): Promise<unknown> {
  const { replay, link } = run
  const [what, name, cause] = question === undefined ? ['input', 'input', stored.schemaOfInput] : ['the answer', `answer ${question.name}`, stored.schemaOfAnswer]
  const present = parsed(what, schema, raw)
  if (!schema || !replay) return present
  const [end] = await Promise.allSettled([replay.validate(present)])
  const accepted = end.status === 'fulfilled'
  if (accepted) run.waivers.confirm()
  const lost = accepted && question === undefined && !replay.replays && run.message.from_newer && lostMembers(raw, end.value).next().value?.path
  if (lost) {
    const remedy = 'deploy that release, or resume the run with --accept recorded to continue without the field'
    return run.park(`a newer release has started the run with input${lost}, which is not in the schema: ${remedy}`)
  }
  if (accepted) reportReading(run, schema, raw, end, question?.id)
  const request = { op: 'note', name, value: accepted ? noteOf(raw, end.value) : undefined }
  if (question === undefined && !replay.replays) {
    if (accepted && !run.over) run.effect(request)
    return present
  }
  const reply = await link.request(request, run)
  if (reply.error?.code === 'not_found') return present
  const note = valueOf(reply) as Note
  if (!accepted) reportReading(run, schema, raw, undefined, question?.id)
  if (!accepted && incomplete.has(end.reason) && !run.waivers.passes(cause)) {
    const remedy = 'restore its name or give it a default, and resume the run. With --accept recorded the run continues without the field'
    return run.park(`the schema requires a field that the run has not recorded (${withoutValues(end.reason.message)}): ${remedy}`)
  }
  if (!note.unchanged && !('parsed' in note)) {
    if (accepted || run.waivers.passes(cause)) return accepted ? present : raw
    const remedy = 'fix the schema and resume the run, or resume it with --accept recorded to continue with the unparsed value'
    return run.park(`the schema rejects a value that it accepted earlier (${withoutValues(String(end.reason))}), and its result was not data: ${remedy}`)
  }
  const first = note.unchanged ? raw : note.parsed
  return accepted ? withAddedMembers(first, end.value) : first
}

/** Parses the input of an undo. If the schema drops a field, it throws the error that leaves the undo to another release. */
export async function parsedWhole(run: Run, schema: Schema, raw: unknown): Promise<unknown> {
  const unfit = (why: string) => new PawlError('bad_state', `the undo ${run.type.name} does not fit its step, since ${why}: deploy the release that has made the step`)
  const value = await parsed('input', schema, raw).catch((e: Error) => Promise.reject(unfit(`its schema rejects ${withoutValues(e.message)}`)))
  const lost = lostMembers(raw, value).next().value
  if (lost) throw unfit(`its schema lacks input${lost.path}`)
  return value
}

/** A release may add a field with a default to a schema. */
function withAddedMembers(first: unknown, present: unknown): unknown {
  if (Array.isArray(first) && Array.isArray(present)) return first.map((item, i) => withAddedMembers(item, present[i]))
  if (!isRecord(first) || !isRecord(present)) return first
  return { ...present, ...Object.fromEntries(Object.entries(first).map(([name, member]) => [name, withAddedMembers(member, present[name])])) }
}

/** Returns the result of an action as it is recorded. A replay parses that record, so the schema must not change it again. */
export async function parsedResult(run: Run, what: string, schema: Schema, raw: unknown): Promise<unknown> {
  const value = await parsed(what, schema, raw)
  if (run.inWorkflow) for (const { name, member } of lostMembers(value, raw)) run.waivers.noteDefault(stored.fieldWithDefault(name, member)) // the schema has added them
  if (await parsed(what, schema, value).then(again => isDeepStrictEqual(again, value), () => false)) return value
  throw new PawlError('bad_payload', `the schema for ${what} changes or rejects its own output: transform the value in the action's function`)
}

/** Parses the recorded result of an action. It throws if the result does not fit, or loses a field. */
export async function parsedRecord(run: Run, what: string, schema: Schema, recorded: unknown): Promise<unknown> {
  const value = await parsed(what, schema, recorded)
  for (const { path, name, member, isRenamed } of lostMembers(recorded, value)) {
    const counts = isRenamed || (run.inWorkflow && !run.waivers.has(stored.fieldWithDefault(name, member)))
    if (counts && !run.waivers.passes(stored.lostField(name))) throw new PawlError('bad_payload', `${what}${path} is not in the schema`)
  }
  return value
}
