// The former names of the fields inside a field's value. Such a field stays recorded under its former name.

import { types } from 'node:util'
import type { Fields } from '../wire/messages.js'
import { isRecord } from './data.js'
import { isEmpty } from './members.js'

/** Gets the path to the present name of a field whose object also has its former name. It returns true to drop that value. */
export type OnBoth = (steps: string[]) => boolean

/** Returns the entries of `was` that are paths. A field or a method may have a dot in its own name. */
export const pathsOf = (was: Record<string, string> | undefined, actor: Fields): [string, string][] =>
  Object.entries(was ?? {}).filter(([path]) => path.includes('.') && !(path in actor))

/** Returns the reason why one of the paths cannot work, and the remedy. Types do not exist at run time, so the actor's first values stand for them. */
export function whyUnusable(path: string, former: string, paths: [string, string][], actor: Fields): string | undefined {
  const place = placeOf(path)
  const used = paths.flatMap(([other, name]) => [other, `${placeOf(other)}.${name}`])
  const twice = [path, `${place}.${former}`].find(each => used.indexOf(each) !== used.lastIndexOf(each))
  if (twice) return `it has the name ${twice.slice(place.length + 1)} twice at one place. Keep one declaration with that name`
  const [field, ...steps] = place.split('.')
  return hasMember(actor[field!], steps, former) ? `${place} still has a field ${former}. Remove the declaration, or rename that field` : undefined
}

const placeOf = (path: string): string => path.slice(0, path.lastIndexOf('.'))

function hasMember(value: unknown, steps: string[], name: string): boolean {
  if (Array.isArray(value) || types.isSet(value)) return [...value].some(item => hasMember(item, steps, name))
  if (steps.length === 0) return isRecord(value) && Object.hasOwn(value, name)
  const members = types.isMap(value) ? [...value] : isRecord(value) ? Object.entries(value) : []
  return members.some(([key, member]) => (steps[0] === '*' || steps[0] === key) && hasMember(member, steps.slice(1), name))
}

/** Those at one place of a value, and below it. An array or a Set has no place of its own, and `*` stands for each key of an object or a Map. */
export class FormerNames {
  readonly #former = new Map<string, string>() // by the present names
  readonly #present = new Map<string, string>() // by the former names
  readonly #below = new Map<unknown, FormerNames>()

  /** Returns those former names of a class that have paths into a field, if there are any. The actor is a new object, or the prototype. */
  static of(field: string, was: Record<string, string> | undefined, actor: Fields): FormerNames | undefined {
    let names: FormerNames | undefined
    for (const [path, former] of pathsOf(was, actor)) if (path.startsWith(`${field}.`)) (names ??= new FormerNames()).#add(path.split('.').slice(1), former)
    return names
  }

  #add([name, ...rest]: string[], former: string): void {
    if (rest.length > 0) {
      if (!this.#below.has(name)) this.#below.set(name, new FormerNames())
      return this.#below.get(name)!.#add(rest, former)
    }
    this.#former.set(name!, former)
    this.#present.set(former, name!)
  }

  /** Returns a copy of a value with the recorded names. */
  stored<V>(value: V): V {
    return this.#apply(value, true) as V
  }

  /** Returns a copy of a recorded value with the present names. If an object has both names, they swap, so the former one counts. */
  present<V>(recorded: V, onBoth?: OnBoth): V {
    return this.#apply(recorded, false, onBoth) as V
  }

  #apply(value: unknown, stores: boolean, onBoth?: OnBoth): unknown {
    const below = (name: unknown, member: unknown): unknown => [...new Set([name, '*'])].reduce((v, step) => {
      const names = this.#below.get(step)
      return names ? names.#apply(v, stores, onBoth && (steps => onBoth([step as string, ...steps]))) : v
    }, member)
    if (Array.isArray(value)) return value.map(item => this.#apply(item, stores, onBoth))
    if (types.isSet(value)) return new Set([...value].map(item => this.#apply(item, stores, onBoth)))
    if (types.isMap(value)) return new Map([...value].map(([key, member]) => [key, below(key, member)]))
    if (!isRecord(value)) return value
    const members = Object.entries(value).flatMap(([name, member]) => {
      const other = this.#otherName(value, name, stores)
      const isDropped = this.#former.get(name) === other && !isEmpty(member) && onBoth?.([name])
      return isDropped ? [] : [[other, below(stores ? name : other, member)]]
    })
    return Object.setPrototypeOf(Object.fromEntries(members), Object.getPrototypeOf(value))
  }

  #otherName(object: Fields, name: string, stores: boolean): string {
    const former = this.#former.get(name)
    if (former === undefined) return this.#present.get(name) ?? name
    return stores || Object.hasOwn(object, former) ? former : name // a release without the declaration has recorded the present name alone
  }
}
