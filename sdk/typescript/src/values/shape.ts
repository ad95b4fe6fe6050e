// The shape of the answer to a `Question`, which the engine checks.

import { PawlError } from '../wire/errors.js'

/**
 * The schema of an event, for `receive` and `ask`: a JSON Schema, or a schema that can convert itself to one (Standard JSON Schema), as
 * those of Zod and ArkType can.
 */
export type AnswerSchema<T> =
  | { readonly '~standard': { readonly types?: { readonly output: T } | undefined } }
  | { readonly '~standard'?: undefined; readonly [keyword: string]: unknown }

/** A validator of Zod, Valibot, ArkType or another library that follows Standard Schema. */
export interface Schema {
  readonly '~standard': { readonly validate: (value: unknown) => unknown }
}

interface Validated {
  value?: unknown
  issues?: { message: string; path?: (PropertyKey | { key: PropertyKey })[] }[]
}

type Writer = (options: { target: string; libraryOptions?: object }) => object

const target = { target: 'draft-2020-12' }
const writersOf = (schema: unknown) => (schema as { '~standard': { jsonSchema?: { input: Writer } } })['~standard'].jsonSchema

/** @internal Returns the schema if it has a validator of its own. */
export const validatorOf = (schema: AnswerSchema<unknown> | undefined): Schema | undefined =>
  (schema as Partial<Schema> | undefined)?.['~standard']?.validate ? (schema as Schema) : undefined

/** @internal Returns the JSON Schema of the answers that a schema accepts. */
export function shapeOf(schema: AnswerSchema<unknown> | undefined): object | undefined {
  if (!schema?.['~standard']) return schema
  const writers = writersOf(schema)
  if (!writers) throw new TypeError('this schema cannot write itself as JSON Schema: convert it with its library, and pass the result')
  try {
    return writers.input(target)
  } catch (e) {
    return withCoercions(writers.input, e)
  }
}

const inputShapes = new WeakMap<Schema, object | undefined>()

/** @internal Is `shapeOf`, but returns undefined for a schema that cannot write itself. */
export function inputShapeOf(schema: Schema): object | undefined {
  if (inputShapes.has(schema)) return inputShapes.get(schema)
  try {
    inputShapes.set(schema, shapeOf(schema as AnswerSchema<unknown>))
  } catch {
    inputShapes.set(schema, undefined)
  }
  return inputShapes.get(schema)
}

/** The JSON types from which zod coerces a value that JSON lacks. */
const coerced: Record<string, string[] | undefined> = { date: ['string', 'number'], bigint: ['string', 'integer'] }

/** Writes a schema of zod that has `z.coerce.date()` or `z.coerce.bigint()`. For any other schema it throws the writer's first error. */
function withCoercions(write: Writer, error: unknown): object {
  let found = false
  const override = ({ zodSchema, jsonSchema }: { zodSchema: { _zod: { def: { type: string; coerce?: boolean } } }; jsonSchema: object }) => {
    const { type, coerce } = zodSchema._zod.def
    if (!coerced[type]) return
    if (!coerce) throw error // no answer in JSON could fit
    found = true
    Object.assign(jsonSchema, { type: coerced[type] })
  }
  const shape = write({ ...target, libraryOptions: { unrepresentable: 'any', override } })
  if (!found) throw error
  return shape
}

/** @internal The errors of `parsed` for values that lack a field which the schema demands. */
export const incomplete = new WeakSet<object>()

const keyOf = (part: PropertyKey | { key: PropertyKey }): PropertyKey => (typeof part === 'object' ? part.key : part)

/** @internal Returns a value as its validator makes it, with defaults and transformations. */
export async function parsed(what: string, schema: Schema | undefined, input: unknown): Promise<unknown> {
  if (!schema) return input
  const { value, issues } = (await schema['~standard'].validate(input)) as Validated
  if (!issues) return value
  const list = issues.map(i => `${[what, ...(i.path ?? [])].map(p => String(keyOf(p))).join('.')}: ${i.message}`)
  const error = new PawlError('bad_payload', list.join('; '))
  if (issues.some(({ path = [] }) => path.length > 0 && path.reduce((part: any, p) => part?.[keyOf(p)], input) === undefined)) incomplete.add(error)
  throw error
}
