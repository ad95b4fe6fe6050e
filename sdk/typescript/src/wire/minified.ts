// Finds the classes that a minifier has named. The next build may give such a name to another class.

/** Minifiers make names of up to three characters, which are seldom a word such as Job or an acronym. */
const short = /^(?![A-Z]([a-z]{2}|[A-Z]{2})$)[\w$]{1,3}$/

/** The head of a class that extends a short name, or has no space before its body. */
const minifiedHead = /^class\b[^{]*?\bextends ([\w$]{1,3} ?\{|[\w$]{1,3}\.\w+\{|\w*Error\{)/

/** Reports whether a minifier has named a class: its name is short, and its ancestor that extends base is minified too. */
export function isMinified(c: object & { name: string }, base: object): boolean {
  if (!short.test(c.name)) return false
  let root = c
  while (Object.getPrototypeOf(root) !== base && Object.getPrototypeOf(root) !== Function.prototype) root = Object.getPrototypeOf(root)
  return minifiedHead.test(Function.prototype.toString.call(root))
}
