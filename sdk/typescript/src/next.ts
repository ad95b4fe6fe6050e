// The entry point `pawl/next`, for next.config.js.

import { relative, sep } from 'node:path'
import { binaryToCopy } from './wire/transport.js'

interface Config {
  serverExternalPackages?: string[] | undefined
  outputFileTracingIncludes?: Record<string, string[]> | undefined
}

const allRoutes = '/**'

/**
 * Wraps your Next.js configuration for Pawl: `export default withPawl({ output: 'standalone' })`.
 *
 * It keeps the package out of the bundles, so that they all share one copy, and adds the engine's program to the standalone output. Run
 * `next build` in the project's directory.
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
