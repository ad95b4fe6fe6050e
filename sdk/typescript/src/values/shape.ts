// The shape of the answer to a question, which the engine checks.

import { PawlError } from '../wire/errors.js'

/** A JSON Schema, or a schema of a library that can write one by Standard JSON Schema, as Zod and ArkType can. */
export type AnswerSchema<T> =
  | { readonly '~standard': { readonly types?: { readonly output: T } | undefined } }
  | { readonly '~standard'?: undefined; readonly [keyword: string]: unknown }

interface Standard {
  validate?: (value: unknown) => unknown
  jsonSchema?: { input(options: { target: string }): unknown }
}

/** @internal Returns the JSON Schema of the answers that a schema accepts. */
export function shapeOf(schema: AnswerSchema<unknown> | undefined): unknown {
  const standard = schema?.['~standard'] as Standard | undefined
  if (!standard) return schema
  if (!standard.jsonSchema) throw new TypeError('this schema cannot write itself as JSON Schema: convert it with its library, and pass the result')
  return standard.jsonSchema.input({ target: 'draft-2020-12' })
}

/** @internal Returns an answer as the schema's library makes it, with its defaults and transformations. */
export async function parsed(schema: AnswerSchema<unknown> | undefined, answer: unknown): Promise<unknown> {
  const standard = schema?.['~standard'] as Standard | undefined
  if (!standard?.validate) return answer
  const { value, issues } = (await standard.validate(answer)) as { value?: unknown; issues?: { message: string }[] }
  if (issues) throw new PawlError('bad_payload', `the answer: ${issues.map(i => i.message).join('; ')}`)
  return value
}
