// Commands for a POSIX shell. The rules and their reasons are those of the Go package internal/sys/shell.

const bare = /^[\w./:@+,-]+$/
const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]|\ufffd/u

function escaped(byte) {
  const character = String.fromCharCode(byte)
  return bare.test(character) ? character : (byte ? '\\' : '\\\\') + byte.toString(8).padStart(3, '0')
}

/** Returns a text as one word of a command. */
export function word(text) {
  if (unprintable.test(text)) return `$'${Array.from(new TextEncoder().encode(text), escaped).join('')}'`
  return bare.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}

/** Returns a command line with quoted operands. The name and the flags are copied as they are. */
export function command(name, flags, ...operands) {
  const words = operands.map(word)
  return (operands.some(x => x.startsWith('-')) ? [name, flags, '--', ...words] : [name, ...words, flags]).filter(Boolean).join(' ')
}
