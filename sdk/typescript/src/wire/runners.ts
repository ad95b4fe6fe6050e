// Test runners, and the warning for their tests that host code on an engine which may have real work.

import { tmpdir } from 'node:os'
import { dirname, isAbsolute, relative, resolve } from 'node:path'
import type { Options } from './messages.js'
import { directoryOf, engineOf, engineOfTests } from './transport.js'

/** Reports whether this process has loaded the runner of node:test. */
export const hasNodeTest = (): boolean => String(Reflect.get(process, 'moduleLoadList')).includes('test_runner/harness')

const callFixture = "call fixture(beforeEach, afterEach) of 'pawl/testing' in a file"

/** Returns the line that adds the fixture to the runner of this process, or undefined outside of tests. */
function lineOfFixture(): string | undefined {
  const { env, argv } = process
  if (env['VITEST']) return "setupFiles: ['pawl/vitest']"
  if (env['JEST_WORKER_ID']) return `${callFixture} of setupFilesAfterEnv`
  if (env['MOCHA_WORKER_ID'] || /[\\/]_?mocha(\.c?js)?$|[\\/]node_modules[\\/]mocha[\\/]/.test(argv[1] ?? '')) return `${callFixture} that mocha loads with --file`
  return env['NODE_TEST_CONTEXT'] || hasNodeTest() ? 'node --import pawl/node-test --test' : undefined
}

function isTemporary(directory: string): boolean {
  const path = relative(tmpdir(), resolve(directory))
  return path !== '' && !path.startsWith('..') && !isAbsolute(path)
}

/** Returns the warning for a process that begins to host, or undefined if none is due. */
export function warningOfTests(options: Options): string | undefined {
  const [line, address, directory] = [lineOfFixture(), engineOf(options), directoryOf(options)]
  const place = address.startsWith('unix:') ? dirname(address.slice('unix:'.length)) : directory
  if (!line || engineOfTests() || (place && isTemporary(place))) return undefined
  const engine = directory ? resolve(directory) : address.replace(/\/\/.*@/s, '//').replace(/\?.*/s, '')
  return `a test hosts workflows or actors on the engine ${engine}, so it may take real work and run it against its mocks. Give the tests their own engine: ${line}`
}
