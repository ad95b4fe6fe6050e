// Test runners, whose tests must stay away from an engine that may have real work.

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

/** Throws under a test runner, unless the engine is temporary or the test has asked for a real one. */
export function refuseRealEngine(options: Options): void {
  if (engineOfTests() || process.env['PAWL_TEST_REAL_ENGINE'] === '1') return
  const [line, address, directory] = [lineOfFixture(), engineOf(options), directoryOf(options)]
  const place = address.startsWith('unix:') ? dirname(address.slice('unix:'.length)) : directory
  if (!line || (place && isTemporary(place))) return
  const engine = directory ? resolve(directory) : address.replace(/\/\/.*@/s, '//').replace(/\?.*/s, '')
  throw new Error(`a test uses the engine ${engine}, which may have real work. Give the tests their own engine: ${line}. If that engine is only for tests, set PAWL_TEST_REAL_ENGINE=1`)
}
