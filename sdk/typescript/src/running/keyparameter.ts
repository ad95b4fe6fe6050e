// Refuses an optional parameter that would get an action's key by accident. The compiler accepts `(text, model = 'small')`, since the key is a string.

import type { Fn } from '../wire/messages.js'
import { misuse } from './misuse.js'
import { at } from './place.js'

/** By the position of the key: the head of a function whose parameter there has a default. */
const heads = [/^[^(=]*\(\s*([\w$]+)\s*=/, /^[^(=]*\(\s*(?:[\w$]+|\{[^()]*?\}|\[[^()]*?\])\s*,\s*([\w$]+)\s*=/] as const

/** A short name may be a minifier's. */
const meantForKey = /key|idem|^.{1,2}$/i

export function checkKeyParameter(action: string, code: Fn, position: 0 | 1): void {
  const name = code.length === position && heads[position].exec(Function.prototype.toString.call(code))?.[1]
  if (!name || meantForKey.test(name)) return
  throw misuse('bad_method', `the function of the action "${action}" would get its idempotency key as the parameter ${name}, in place of the default${at(new Error())}: call it from an arrow function, or name the parameter key`)
}
