// The schemas of questions. A schema that a class declares in `static input` is there in every process.
// One that is given only to `ask` is code that cannot be recorded, so this process remembers it.

import { randomUUID } from 'node:crypto'
import { converts, type Schema } from '../values/shape.js'
import { PawlError } from '../wire/errors.js'
import type { Labels, Message } from '../wire/messages.js'
import { unrepeated } from './context.js'
import type { Run, Signature } from './run.js'

/** By the decoder of a shape, or by a step and the name of its answer. The oldest are forgotten. */
const remembered = new Map<string, Schema>()
const mostRemembered = 20_000

/** The label of a step that must not get its answers unparsed. Its value is the key of such a schema. */
const needsSchema = 'pawl.schema'

function remember(key: string, schema: Schema): string {
  remembered.set(key, schema)
  if (remembered.size > mostRemembered) remembered.delete(remembered.keys().next().value!)
  return key
}

/** Returns the name under which the engine can ask a host to try an answer. */
export function decoderOf(type: Signature, schema: Schema): string {
  const method = Object.keys(type.of.input ?? {}).find(name => type.of.input![name] === schema)
  return method ? `${type.name}.${method}` : remember(unrepeated(randomUUID), schema)
}

/** Is the reverse of decoderOf. */
export function schemaOf(types: Map<string, Signature>, decoder: string): Schema | undefined {
  const dot = decoder.lastIndexOf('.')
  return remembered.get(decoder) ?? types.get(decoder.slice(0, dot))?.of.input?.[decoder.slice(dot + 1)]
}

/** Keeps the schemas of answers, by their names, for a method that declares none. Returns the labels of the tail call. */
export function handOver(run: Run, method: string, schemas: [name: string, schema: Schema][]): Labels | undefined {
  const { inv, step, labels } = run.message
  const advice = `declare static input = { ${method}: schema }, and pass the same schema to ask`
  run.complain('bad_method', `the schema of the answers for ${run.type.name}.${method} is lost when the process ends: ${advice}`)
  const keys = schemas.map(([name, schema]) => remember(`${inv} ${step + 1} ${name}`, schema))
  const needed = keys[schemas.findIndex(([, schema]) => converts(schema))]
  return needed === undefined ? undefined : { ...(run.link.labels() ?? labels), [needsSchema]: needed }
}

/** Returns the schema that handOver has kept for an answer. If a needed one is lost, it throws the error that parks the invocation. */
export function handedOver(m: Message, name = ''): Schema | undefined {
  const needed = m.labels?.[needsSchema]
  if (needed !== undefined && !remembered.has(needed)) {
    throw new PawlError('bad_state', `the schema that converts the answer for ${m.to[0]}.${m.method} was lost with its process: declare static input = { ${m.method}: schema }`)
  }
  return remembered.get(`${m.inv} ${m.step} ${name}`)
}

/** Returns the labels of a run, without that of handOver. */
export function ownLabels({ labels }: Message): Labels | undefined {
  if (labels?.[needsSchema] === undefined) return labels
  const { [needsSchema]: _, ...own } = labels
  return own
}
