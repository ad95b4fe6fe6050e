// The names under which classes are recorded.

import { isMinified } from '../wire/minified.js'

const checked = new WeakSet<object>()

/** Returns Actor, which this file cannot import. */
const baseOf = (c: object): object => (Object.getPrototypeOf(c) === Function.prototype ? c : baseOf(Object.getPrototypeOf(c)))

/** Returns the name of the type of a class that extends Actor. */
export function nameOf(c: object & { name: string; type?: string }): string {
  if (Object.hasOwn(c, 'type')) return c.type!
  if (!checked.has(c) && isMinified(c, baseOf(c))) {
    throw new TypeError(`a minifier has named a class of actors "${c.name}", and the next build may give that name and its state to another class: ` +
      `declare static type = 'ItsName', or static type = '${c.name}' if it has data under that name`)
  }
  checked.add(c)
  return c.name
}
