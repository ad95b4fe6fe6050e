// Where this package is: as a module, as CommonJS or in a bundle. Only the first has import.meta.

import { createRequire } from 'node:module'
import { isAbsolute, resolve } from 'node:path'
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

/** Returns the first of some files of packages that is installed. */
export function installed(...names: string[]): string | undefined {
  const modules = createRequire(file)
  for (const name of names) {
    try {
      return modules.resolve(name)
    } catch {
      continue
    }
  }
  return undefined
}
