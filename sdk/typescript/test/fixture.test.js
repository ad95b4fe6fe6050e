// The fixture keeps an application's tests away from its real engine, and tests without the fixture are warned.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { warningOfTests } from '../dist/wire/runners.js'

const root = mkdtempSync(join(tmpdir(), 'pawl'))
after(() => rmSync(root, { recursive: true }))
const [real, temporary] = [join(root, 'real'), join(root, 'tmp')]
mkdirSync(temporary)

function runTests(flags, variables) {
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TMPDIR: temporary, TEMP: temporary, ...variables }
  const { status, stdout } = spawnSync(process.execPath, [...flags, '--test', '--test-reporter=tap', 'shoptests.js'], { env, cwd: fileURLToPath(new URL('.', import.meta.url)), encoding: 'utf8', timeout: 240_000 })
  assert.equal(status, 0, stdout)
  return stdout
}

test('the fixture overrides the variables and the arguments, and leaves nothing behind', () => {
  const unusable = { PAWL_OUTBOX: 'no URL', SHOP_OUTBOX: 'no URL', PAWL_WEBHOOK: 'no URL' } // an engine refuses to start with any of these
  const output = runTests(['--import=pawl/node-test'], { PAWL_ENGINE: real, SHOP_ENGINE: real, ...unusable })
  assert.match(output, /# pass 6\n/)
  assert.match(output, /not ok \d+ - a wait that never ends fails[^]*it waits for something that never happens/)
  assert.doesNotMatch(output, /a test hosts/)
  assert.deepEqual([existsSync(real), readdirSync(temporary)], [false, []])
})

test('without the fixture, a test that hosts is warned once, unless its engine is temporary', () => {
  const warnings = engine => runTests(['--test-name-pattern=waits for its mock'], { SHOP_ENGINE: engine }).match(/a test hosts .*/g)
  assert.deepEqual(warnings(real), [`a test hosts workflows or actors on the engine ${real}, so it may take real work and run it against its mocks. Give the tests their own engine: node --import pawl/node-test --test`.replaceAll('\\', '\\\\')])
  assert.equal(warnings(join(temporary, 'data')), null)
})

test('a server is temporary only if its socket has a temporary directory of its own', () => {
  assert.equal(warningOfTests({ engine: `unix:${join(root, 'pawl.sock')}` }), undefined)
  for (const engine of [`unix:${join(tmpdir(), 'pawl.sock')}`, 'unix:/run/pawl/pawl.sock']) assert.match(warningOfTests({ engine }), /a test hosts/)
})

test('the warning shows no password', () => {
  for (const engine of ['postgres://shop:secret@db/shop', 'postgres://db/shop?password=secret', 'postgres://shop:se/cr@et@db/shop']) {
    assert.match(warningOfTests({ engine }), / the engine postgres:\/\/db\/shop, so /)
  }
})
