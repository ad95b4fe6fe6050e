// Finds out from the source text what an expression does with the global Date. The getter of that global cannot see it.

import type { Fn } from '../wire/messages.js'
import { pathOf, siteOfCaller, textOfFile } from './caller.js'

/** `clock` also stands for a use that the text does not show. */
type Use = 'clock' | 'comparison' | 'other'

/** A frame points at the name, or at the beginning of its statement. */
const firstDate = /^[^;]{0,80}?\bDate\b/

function useAt(line: string, column: number): Use {
  const found = firstDate.exec(line.slice(column, column + 100))
  if (!found) return 'clock'
  const end = column + found[0].length
  const [before, after] = [line.slice(Math.max(0, end - 40), end - 'Date'.length), line.slice(end, end + 20)]
  if (/\bnew\s+$/.test(before)) return /^\s*\(\s*[^\s)]/.test(after) ? 'other' : 'clock'
  if (/^\s*\(/.test(after)) return 'clock'
  return !/^\s*[.?[]\S/.test(after) && (/([=!]==?|\bcase)\s*$/.test(before) || /^\s*[=!]=/.test(after)) ? 'comparison' : 'other'
}

const uses = new Map<string, Use>()

/** Returns the use of Date by the caller of its getter. It needs a file that runs as it is on disk, as packages and bundles do. */
export function useOfDate(getter: Fn): Use {
  const site = siteOfCaller(getter)
  const [file, line, column] = [site?.getFileName() ?? '', site?.getLineNumber() ?? 0, site?.getColumnNumber() ?? 1]
  const key = `${file}:${line}:${column}`
  if (!uses.has(key)) uses.set(key, useAt(textOfFile(pathOf(file)).split(/\r\n|[\n\r\u2028\u2029]/)[line - 1] ?? '', column - 1))
  return uses.get(key)!
}
