// The entry point `pawl/next`, for next.config.js.

import { relative, sep } from 'node:path'
import { binaryToCopy } from './wire/transport.js'

interface Config {
  serverExternalPackages?: string[] | undefined
  outputFileTracingIncludes?: Record<string, string[]> | undefined
}

const allRoutes = '/**'

/**
 * Adds Pawl to a configuration of Next.js: `export default withPawl({ output: 'standalone' })`. All bundles then share
 * one copy of the package, and the standalone output contains the engine. Run `next build` in the project's directory.
 */
export function withPawl<C extends object>(config: C): C {
  if (typeof config !== 'object') throw new TypeError('withPawl needs the object of a configuration: in a function, write return withPawl({ ... })')
  const { serverExternalPackages = [], outputFileTracingIncludes = {} }: Config = config
  const program = binaryToCopy()
  const engine = program ? [relative('.', program).replaceAll(sep, '/')] : []
  return {
    ...config,
    serverExternalPackages: [...serverExternalPackages, 'pawl'],
    outputFileTracingIncludes: { ...outputFileTracingIncludes, [allRoutes]: [...(outputFileTracingIncludes[allRoutes] ?? []), ...engine] },
  }
}
