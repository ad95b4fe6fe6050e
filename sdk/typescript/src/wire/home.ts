// Where this package is: as a module, as CommonJS or in a bundle. Only the first has import.meta.

import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

function thisFile(): string {
  const { prepareStackTrace, stackTraceLimit } = Error
  try {
    Object.assign(Error, { stackTraceLimit: 1, prepareStackTrace: (_: Error, calls: NodeJS.CallSite[]) => calls[0]?.getFileName() })
    const name = String(new Error().stack)
    return name.startsWith('file:') ? fileURLToPath(name) : isAbsolute(name) ? name : resolve('index.js')
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}

const file = thisFile()

function resolved(name: string, from: string): string | undefined {
  try {
    const path = createRequire(from).resolve(name)
    return existsSync(path) ? path : undefined // Deno resolves an exported path without looking for its file
  } catch {
    return undefined
  }
}

/** Returns the first of some files of packages that is installed. pnpm shows the dependencies of pawl only to the installed pawl, and not to a bundle. */
export function installed(...names: string[]): string | undefined {
  const places = [file, resolved('pawl', file) ?? file]
  return places.flatMap(from => names.flatMap(name => resolved(name, from) ?? []))[0]
}

/** Returns the path by which this package finds a file of a dependency. Unlike `installed`, it keeps the links of pnpm in that path. */
export const pathOfDependency = (name: string): string | undefined => createRequire(file).resolve.paths(name)?.map(folder => join(folder, name)).find(existsSync)

/** Returns the version of a package of the application, unless a bundle has left its files behind. A linked pawl does not see these packages. */
export function versionOf(name: string): string | undefined {
  const places = [process.argv[1] ?? file, file, resolve('index.js')]
  const [manifest] = places.flatMap(from => resolved(`${name}/package.json`, from) ?? [])
  try {
    return manifest && (createRequire(manifest)(manifest) as { version?: string }).version
  } catch {
    return undefined
  }
}
