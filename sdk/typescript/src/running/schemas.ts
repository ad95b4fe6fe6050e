// The schemas of questions. A schema that a class declares in `static input` is there in every process.
// One that is given only to `ask` is code that cannot be recorded, so this process remembers it.

import { randomUUID } from 'node:crypto'
import type { Schema } from '../values/shape.js'
import { PawlError } from '../wire/errors.js'
import type { Labels, Message } from '../wire/messages.js'
import { unrepeated } from './context.js'
import type { Signature } from './run.js'

/** By the decoder of a shape. The oldest are forgotten. */
const remembered = new Map<string, Schema>()
const mostRemembered = 20_000

/** Pawl 0.10 and earlier could store this label with a step that must not get its answers unparsed. */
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

/** Is called for an answer to a method that declares no schema. If the answer needs one, it throws the error that parks the invocation. */
export function rejectUnparsed({ labels, to, method }: Message): void {
  if (labels?.[needsSchema] === undefined) return
  throw new PawlError('bad_state', `the schema that converts the answer for ${to[0]}.${method} was lost with its process: declare static input = { ${method}: schema }`)
}

/** Returns the labels of a run, without needsSchema. */
export function ownLabels({ labels }: Message): Labels | undefined {
  if (labels?.[needsSchema] === undefined) return labels
  const { [needsSchema]: _, ...own } = labels
  return own
}
