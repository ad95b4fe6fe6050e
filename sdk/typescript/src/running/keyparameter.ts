// Examines the parameter in which the function of an action gets its key.

import type { Fn } from '../wire/messages.js'
import { misuse } from './misuse.js'
import { parametersOf } from './parameters.js'
import { at } from './place.js'

/** By the position of the key: the head of a function whose parameter there has a default. */
const heads = [/^[^(=]*\(\s*([\w$]+)\s*=/, /^[^(=]*\(\s*(?:[\w$]+|\{[^()]*?\}|\[[^()]*?\])\s*,\s*([\w$]+)\s*=/] as const

/** A short name may be a minifier's. */
const meantForKey = /key|idem|^.{1,2}$/i

/** Refuses an optional parameter that would get the key by accident. The compiler accepts `(text, model = 'small')`, since the key is a string. */
export function checkKeyParameter(action: string, code: Fn, position: 0 | 1): void {
  const name = code.length === position && heads[position].exec(Function.prototype.toString.call(code))?.[1]
  if (!name || meantForKey.test(name)) return
  throw misuse('bad_method', `the function of the action "${action}" would get its idempotency key as the parameter ${name}, in place of the default${at(new Error())}: call it from an arrow function, or name the parameter key`)
}

/** By the position of the key: the head of a function, up to the name of the parameter there. */
const names = [/^(?:async\s+)?([\w$]+)\s*=>|^[^(=]*\(\s*(?:\.\.\.)?([\w$]+)/, /^[^(=]*\(\s*(?:\.\.\.([\w$]+)|(?:[\w$]+(?:\s*=[^,()]*)?|\{[^()]*?\}|\[[^()]*?\])\s*,\s*(?:\.\.\.)?([\w$]+))/] as const

/** Reports whether a function takes the key at a position, and mentions that parameter again. Without a source, its length decides. */
export function usesKeyParameter(code: Fn, position: number): boolean {
  const source = Function.prototype.toString.call(code)
  if (/\barguments\b/.test(source)) return true
  const name = position > 1 ? parametersOf(code).find((p, i) => i === position || p[0] === '.')?.replace('...', '') : names[position]!.exec(source)?.slice(1).find(Boolean)
  return name ? source.split(/[^\w$]+/).filter(word => word === name).length > 1 : code.length > position
}
