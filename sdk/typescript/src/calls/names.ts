// The names under which classes are recorded.

/** Minifiers make names of up to three characters, which are seldom a word such as Job or an acronym. */
const short = /^(?![A-Z]([a-z]{2}|[A-Z]{2})$)[\w$]{1,3}$/

/** Reports whether a minifier has named a class: its name is short, and so is the one by which it extends Actor. */
function minified(c: object & { name: string }): boolean {
  if (!short.test(c.name)) return false
  let root = c
  while (Object.getPrototypeOf(Object.getPrototypeOf(root)) !== Function.prototype) root = Object.getPrototypeOf(root)
  return /^class\b[^{]*?\bextends ([\w$]{1,3} ?\{|[\w$]{1,3}\.Actor\{)/.test(Function.prototype.toString.call(root))
}

const checked = new WeakSet<object>()

/** Returns the name of the type of a class that extends Actor. */
export function nameOf(c: object & { name: string; type?: string }): string {
  if (Object.hasOwn(c, 'type')) return c.type!
  if (!checked.has(c) && minified(c)) {
    throw new TypeError(`a minifier has named a class of actors "${c.name}", and the next build may give that name and its state to another class: ` +
      `declare static type = 'ItsName', or static type = '${c.name}' if it has data under that name`)
  }
  checked.add(c)
  return c.name
}
