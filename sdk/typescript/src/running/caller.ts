// Tells the application's calls from those of libraries, which inherit the context of a run.

import { readFileSync } from 'node:fs'
import { dirname, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Fn } from '../wire/messages.js'

/** The kind of a file. A bundle has both the application and its libraries. */
export type Source = 'application' | 'library' | 'bundle' | 'node' | 'pawl'

const callSites = (_: Error, sites: NodeJS.CallSite[]): NodeJS.CallSite[] => sites

/** Returns the files of the frames below a function, the nearest first. Built-in functions have none. */
function filesBelow(top: Fn, depth: number): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: NodeJS.CallSite[] } = {}
  try {
    Error.stackTraceLimit = depth
    Error.prepareStackTrace = callSites
    Error.captureStackTrace(holder, top)
    return Array.isArray(holder.stack) ? holder.stack.filter(site => !site.isAsync()).map(site => site.getFileName() ?? '').filter(Boolean) : []
  } finally {
    Error.stackTraceLimit = stackTraceLimit
    Error.prepareStackTrace = prepareStackTrace
  }
}

const pathOf = (file: string): string => (file.startsWith('file:') ? fileURLToPath(file) : file)

/** Returns the text of a file, which is empty if the file cannot be read. */
export function textOfFile(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

const marksOfBundlers = /^\s*\/\/(#region)? \S*node_modules\/\S+$|__webpack_require__|__turbopack_/m

const isMinified = (line: string): boolean => line.length > 400 && line.split(/[;{}](?:const|let|var|function|return|if)\b/).length > 10

function isBundle(path: string): boolean {
  if (/^webpack|[\\/]\.next[\\/]/.test(path)) return true
  const text = textOfFile(path)
  return marksOfBundlers.test(text) || text.split('\n').some(isMinified)
}

function classify(file: string): Source {
  if (file.startsWith('node:') || file === 'native') return 'node'
  const [path, ownPath] = [pathOf(file), pathOf(filesBelow(filesBelow, 1)[0] ?? '')]
  const isPawlBundled = !/running[\\/]caller\.[jt]s$/.test(ownPath)
  if (!isPawlBundled && path.startsWith(dirname(dirname(ownPath)) + sep)) return 'pawl'
  if (/[\\/]node_modules[\\/]/.test(path)) return 'library'
  return isPawlBundled || isBundle(path) ? 'bundle' : 'application'
}

const sources = new Map<string, Source>()

const sourceOf = (file: string): Source => sources.get(file) ?? sources.set(file, classify(file)).get(file)!

/** Returns the source of the code that has called a function, perhaps through a built-in function such as `map`. */
export const callerOf = (top: Fn): Source => sourceOf(filesBelow(top, 1)[0] ?? filesBelow(top, 4)[0] ?? 'native')

const deepest = 40

/** Returns the sources of the calls that have led to a function, the nearest first, without those of Node. */
export const callersOf = (top: Fn): Source[] => filesBelow(top, deepest).map(sourceOf).filter(source => source !== 'node')

/** Returns an error whose stack reaches as far as callersOf. */
export function deepStack(): Error {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = deepest + 5
  const error = new Error()
  Error.stackTraceLimit = stackTraceLimit
  return error
}
