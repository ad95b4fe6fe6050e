// Types do not exist at run time. So the fields of a durable field's first value stand for those of its type, and the engine compares releases by them.

import { isDeepStrictEqual } from 'node:util'
import type { Fields } from '../wire/messages.js'
import { isRecord } from './data.js'

/** Returns the names in some objects and in the objects inside them, without their values. Any other value has no form. */
export function formOf(...values: unknown[]): Fields | null {
  const objects = values.filter(isRecord)
  const names = objects.flatMap(object => Object.keys(object))
  return objects.length > 0 ? Object.fromEntries(names.map(name => [name, formOf(...objects.filter(o => Object.hasOwn(o, name)).map(o => o[name]))])) : null
}

/** Returns the forms that two new objects share, by field. A first value with keys of its own says nothing about its type. */
export function sharedForms(first: Map<string, Fields>, second: () => Map<string, Fields>): Record<string, Fields> {
  const others = first.size > 0 ? second() : first
  return Object.fromEntries([...first].filter(([name, form]) => isDeepStrictEqual(form, others.get(name))))
}

/** Returns the object in a value that has the field at the end of a path. */
export function ownerOf(value: unknown, steps: string[]): Fields | undefined {
  if (!isRecord(value) || !Object.hasOwn(value, steps[0]!)) return undefined
  return steps.length === 1 ? value : ownerOf(value[steps[0]!], steps.slice(1))
}
