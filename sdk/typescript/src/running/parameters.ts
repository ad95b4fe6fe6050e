// Reads the parameters of a function from its source.

import type { Fn } from '../wire/messages.js'

/** A comment, a string, a word, or one other character. */
const token = /\/\/.*|\/\*[^]*?\*\/|(["'`])(?:\\[^]|(?!\1)[^\\])*\1|(?:\.\.\.)?[\w$]+|\S/g

const known = new WeakMap<Fn, string[]>()

/** Returns the names of the parameters. A pattern has the name '', and a rest parameter keeps its dots. A bound or native function has none. */
export function parametersOf(code: Fn): string[] {
  if (!known.has(code)) known.set(code, namesIn(Function.prototype.toString.call(code)))
  return known.get(code)!
}

function namesIn(source: string): string[] {
  const only = /^(?:async\s+)?([\w$]+)\s*=>/.exec(source)
  if (only) return [only[1]!]
  const names: string[] = []
  let [depth, begins] = [0, false]
  for (const [text] of source.matchAll(token)) {
    if (/^\/[/*]/.test(text)) continue
    if (depth === 1 && text === ')') break
    if (begins) names.push(/^[\w$.]/.test(text) ? text : '')
    if ('([{'.includes(text)) depth++
    else if (')]}'.includes(text)) depth--
    begins = depth === 1 && (text === '(' || text === ',')
  }
  return names
}
