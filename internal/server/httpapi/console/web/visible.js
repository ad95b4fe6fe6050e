// Shows control characters and invisible characters as escapes, so that no id can pass for another. The rules are those of human.Visible in Go.
import { options } from 'preact'

// Lines and tabs stay. Joiners and tags stay behind a character that is not ASCII, since Persian and emoji need them.
// oxlint-disable-next-line no-control-regex, no-misleading-character-class
const hidden = /[\0-\x08\v\f\x0e-\x1f\x7f-\x9f\xad\u061c\u115f\u1160\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff\uffa0\ufff9-\ufffb]|(?<![^\0-\x7f])[\u200c\u200d\u{e0000}-\u{e007f}]+/gu
const named = { '\x07': '\\a', '\b': '\\b', '\f': '\\f', '\v': '\\v' }

function escaped(character) {
  const code = character.codePointAt(0)
  const [prefix, digits] = code < 0x80 ? ['\\x', 2] : code < 0x10000 ? ['\\u', 4] : ['\\U', 8]
  return named[character] ?? prefix + code.toString(16).padStart(digits, '0')
}

// A joiner behind a character that has just become an escape is hidden too, so the second pass finds that joiner.
const escapeOnce = text => text.replace(hidden, found => Array.from(found, escaped).join(''))

/** Returns a text with escapes such as \u202e. */
export const visible = text => escapeOnce(escapeOnce(text))

// Every text node and tooltip passes here, so no screen can forget the escapes. Links and the values of fields keep the characters.
const next = options.vnode
options.vnode = node => {
  if (node.type === null && typeof node.props === 'string') node.props = visible(node.props)
  else if (typeof node.type === 'string' && typeof node.props.title === 'string') node.props.title = visible(node.props.title)
  next?.(node)
}
