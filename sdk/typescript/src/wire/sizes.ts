// The bounds of values and of lines, and the lines that are longer than a string can be.

import { PawlError } from './errors.js'
import type { Fields } from './messages.js'

const valueLimit = 256 << 20
const lineLimit = 1000 << 20

/** V8 has no string with more characters. */
export const longestString = 2 ** 29 - 24

/** An encoded message. It is bytes if it is long. */
export type Line = string | Buffer

const tooLarge = (what: string, size: number | string, limit = valueLimit): PawlError =>
  new PawlError('too_large', `${what} has ${size} bytes, the limit is ${limit}: keep the data in a file or an object store and pass its name`)

const isTooLong = (e: unknown): boolean => /^(Invalid string length|Cannot create a string longer)/.test((e as Error | undefined)?.message ?? '')

/** Returns the error of the application for one that was thrown while a value was encoded. */
export const errorOfEncoding = (what: string, e: unknown): unknown => (isTooLong(e) ? tooLarge(what, `more than ${longestString}`) : e)

/** Refuses the JSON of a value that the engine would refuse. */
export function checkSize(what: string, json: string): void {
  if (json.length > valueLimit / 3 && Buffer.byteLength(json) > valueLimit) throw tooLarge(what, Buffer.byteLength(json))
}

/** Returns the engine's words for a member of a message, if that is a value which it records. */
function nameOfValue({ op, name, key, map }: Fields, member: string): string | undefined {
  if (member === 'input') return op === 'act' ? undefined : 'the argument'
  if (member !== 'value') return undefined
  switch (op) {
    case 'end': return 'the result'
    case 'acted': return `the result of the action ${name}`
    case 'put': return `entry ${JSON.stringify(key)} of ${map}`
    case 'offer': return 'the offer'
  }
  return 'the value'
}

/** Encodes a message, with the pieces of further members that are encoded already. */
export function lineOf(m: Fields, pieces?: string[]): Line {
  try {
    const line = pieces?.length ? `${JSON.stringify(m).slice(0, -1)}${pieces.join('')}}\n` : `${JSON.stringify(m)}\n`
    if (line.length <= valueLimit / 3) return line
  } catch (e) {
    if (!isTooLong(e)) throw e
  }
  return longLineOf(m, pieces ?? [])
}

function longLineOf(m: Fields, further: string[]): Buffer {
  const pieces: string[] = []
  for (const [member, value] of Object.entries(m)) {
    const what = nameOfValue(m, member)
    try {
      const json: string | undefined = JSON.stringify(value)
      if (json === undefined) continue
      if (what) checkSize(what, json)
      pieces.push(`${pieces.length > 0 ? ',' : '{'}"${member}":`, json)
    } catch (e) {
      throw errorOfEncoding(what ?? 'the argument', e)
    }
  }
  pieces.push(...further, '}\n')
  const size = pieces.reduce((sum, piece) => sum + Buffer.byteLength(piece), 0)
  if (size > lineLimit) throw tooLarge('the message, with all of its values,', size, lineLimit)
  const line = Buffer.allocUnsafe(size)
  pieces.reduce((at, piece) => at + line.write(piece, at), 0)
  return line
}

const [quote, backslash, comma, colon, openList, closeList, openObject, closeObject] = Buffer.from('"\\,:[]{}')

/** Is JSON.parse for a line. No single value is too long for a string, so it divides the objects and arrays around them. */
export function parseLine(line: Line): any {
  if (typeof line === 'string' || line.length <= longestString) return JSON.parse(line.toString())
  const parts: any[] = []
  for (let at = 0, start = 1, depth = 0; at < line.length; at++) {
    const c = line[at]
    if (c === quote) {
      for (at++; at < line.length && line[at] !== quote; at++) if (line[at] === backslash) at++
    } else if (c === openList || c === openObject) {
      depth++
    } else if (c === closeList || c === closeObject ? --depth === 0 : depth === 1 && (c === comma || c === colon)) {
      parts.push(parseLine(line.subarray(start, at)))
      start = at + 1
    }
  }
  return line[0] === openList ? parts : Object.fromEntries(parts.flatMap((name, i) => (i % 2 ? [] : [[name, parts[i + 1]]])))
}
