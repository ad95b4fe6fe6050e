// Tells the callbacks of a promise that only build a value, such as `note => ({ kind: 'note', note })`, from those that may have an effect.

const arrow = /^(?:[\w$]+|\([\w$\s,:{}]*\))\s*=>(.*)$/s
const texts = /'[^'\\]*'|"[^"\\]*"/g
/** Names, numbers, members, and the literals of arrays and objects, with parentheses only around the whole. So it has no call or assignment. */
const literal = /^\s*\(?[\w$\s.,:?!{}[\]]*\)?\s*$/
const operators = /\b(?:new|delete)\b/

/** @internal Reports whether it is certain that only the result of a callback matters. */
export function onlyBuildsValue(callback: unknown): boolean {
  if (typeof callback !== 'function') return true
  const source = Function.prototype.toString.call(callback)
  if (callback.name === '' && source.includes('[native code]')) return true // a race listens with the functions that settle a promise
  const body = arrow.exec(source)?.[1]?.replace(texts, '0')
  return body !== undefined && literal.test(body) && !operators.test(body)
}
