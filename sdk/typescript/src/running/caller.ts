// Tells the application's calls from those of libraries, which inherit the context of a run.

import { readFileSync } from 'node:fs'
import { dirname, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Fn } from '../wire/messages.js'

/**
 * The kind of a file. A bundle has both the application and its libraries. A package is in node_modules, and counts as the application:
 * it defines a workflow, or is a library for dates.
 */
export type Source = 'application' | 'package' | 'library' | 'bundle' | 'node' | 'pawl'

const callSites = (_: Error, sites: NodeJS.CallSite[]): NodeJS.CallSite[] => sites

/** Returns the frames below a function, the nearest first, without those of built-in functions. */
function sitesBelow(top: Fn, depth: number): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: NodeJS.CallSite[] } = {}
  try {
    Error.stackTraceLimit = depth
    Error.prepareStackTrace = callSites
    Error.captureStackTrace(holder, top)
    return Array.isArray(holder.stack) ? holder.stack.filter(site => site.getFileName()) : []
  } finally {
    Error.stackTraceLimit = stackTraceLimit
    Error.prepareStackTrace = prepareStackTrace
  }
}

const filesBelow = (top: Fn, depth: number): string[] => sitesBelow(top, depth).filter(site => !site.isAsync()).map(site => site.getFileName()!)

export const pathOf = (file: string): string => (file.startsWith('file:') ? fileURLToPath(file) : file)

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

/** Returns the folder of the installed package that has a file, or undefined outside of node_modules. */
const packageOf = (path: string): string | undefined => /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(path)?.[0]

const librariesForDates = /node_modules[\\/](dayjs|luxon|moment|moment-timezone|date-fns|date-fns-tz|@date-fns[\\/][^\\/]+)$/
const packagesWithWorkflows = new Set<string>()

/** Reports whether a path is that of a package which defines no workflow. */
export const isOfLibrary = (path: string): boolean => /(^|[\\/])node_modules[\\/]/.test(path) && !packagesWithWorkflows.has(packageOf(path) ?? '')

function classify(file: string): Source {
  if (file.startsWith('node:') || file === 'native') return 'node'
  const [path, ownPath] = [pathOf(file), pathOf(filesBelow(sitesBelow, 1)[0] ?? '')]
  const isPawlBundled = !/running[\\/]caller\.[jt]s$/.test(ownPath)
  if (!isPawlBundled && path.startsWith(dirname(dirname(ownPath)) + sep)) return 'pawl'
  const folder = packageOf(path)
  if (folder && isOfLibrary(path)) return librariesForDates.test(folder) ? 'package' : 'library'
  if (isPawlBundled || isBundle(path)) return 'bundle'
  return folder ? 'package' : 'application'
}

const sources = new Map<string, Source>()

export const sourceOf = (file: string): Source => sources.get(file) ?? sources.set(file, classify(file)).get(file)!

const isCalling = (site: NodeJS.CallSite): boolean => !site.isAsync()

/** Returns the frame that has called a function, perhaps through a built-in function such as `map`. */
export const siteOfCaller = (top: Fn): NodeJS.CallSite | undefined => sitesBelow(top, 1).find(isCalling) ?? sitesBelow(top, 4).find(isCalling)

/** Returns the source of that frame. */
export const callerOf = (top: Fn): Source => sourceOf(siteOfCaller(top)?.getFileName() ?? 'native')

/** Notes that the caller of a function defines a workflow, and returns its file. */
export function noteDefinition(top: Fn): string | undefined {
  const file = siteOfCaller(top)?.getFileName() ?? undefined
  const folder = file && packageOf(pathOf(file))
  if (folder && !packagesWithWorkflows.has(folder)) {
    packagesWithWorkflows.add(folder)
    sources.clear()
  }
  return file
}

export const isApplication = (source: Source | undefined): boolean => source === 'application' || source === 'package'

const deepest = 40

/** Returns the sources of the calls that have led to a function, the nearest first, without those of Node. */
export const callersOf = (top: Fn): Source[] => filesBelow(top, deepest).map(sourceOf).filter(source => source !== 'node')

const httpClients = /node_modules[\\/](axios|got|ky|superagent|node-fetch|cross-fetch|ofetch|needle)[\\/]/

/** The nearest code that calls or awaits a function through libraries. It `mayLog` if it only calls a library, which is no HTTP client. */
export function originOf(top: Fn): { source: Source; mayLog: boolean } | undefined {
  const frames = sitesBelow(top, deepest).map(site => ({ site, source: sourceOf(site.getFileName()!) })).filter(({ source }) => source !== 'node')
  const i = frames.findIndex(({ source }) => source !== 'library')
  const [called, origin] = [frames[i - 1], frames[i]]
  return origin && { source: origin.source, mayLog: !!called && !origin.site.isAsync() && !httpClients.test(called.site.getFileName()!) }
}

/** Returns an error whose stack reaches as far as callersOf. */
export function deepStack(): Error {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = deepest + 5
  const error = new Error()
  Error.stackTraceLimit = stackTraceLimit
  return error
}
