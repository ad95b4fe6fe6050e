// The fixture keeps an application's tests away from its real engine, and tests without the fixture fail.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { refuseRealEngine } from '../dist/wire/runners.js'

const root = mkdtempSync(join(tmpdir(), 'pawl'))
after(() => rmSync(root, { recursive: true }))
const [real, temporary] = [join(root, 'real'), join(root, 'tmp')]
mkdirSync(temporary)
delete process.env.PAWL_TEST_REAL_ENGINE

function runTests(flags, variables, expected = 0) {
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TMPDIR: temporary, TEMP: temporary, ...variables }
  const { status, stdout } = spawnSync(process.execPath, [...flags, '--test', '--test-reporter=tap', 'shoptests.js'], { env, cwd: fileURLToPath(new URL('.', import.meta.url)), encoding: 'utf8', timeout: 240_000 })
  assert.equal(status, expected, stdout)
  return stdout
}

test('the fixture overrides the variables and the arguments, and leaves nothing behind', () => {
  const unusable = { PAWL_OUTBOX: 'no URL', SHOP_OUTBOX: 'no URL', PAWL_WEBHOOK: 'no URL' } // an engine refuses to start with any of these
  const output = runTests(['--import=pawl/node-test'], { PAWL_ENGINE: real, SHOP_ENGINE: real, ...unusable })
  assert.match(output, /# pass 6\n/)
  assert.match(output, /not ok \d+ - a wait that never ends fails[^]*it waits for something that never happens/)
  assert.deepEqual([existsSync(real), readdirSync(temporary)], [false, []])
})

test('without the fixture a test fails, unless its engine is temporary or it asks for a real one', () => {
  const one = ['--test-name-pattern=waits for its mock']
  assert.match(runTests(one, { SHOP_ENGINE: real }, 1), /a test uses the engine .*real, which may have real work.*node --import pawl\/node-test --test/)
  assert.equal(existsSync(real), false)
  runTests(one, { SHOP_ENGINE: join(temporary, 'data') })
  runTests(one, { SHOP_ENGINE: real, PAWL_TEST_REAL_ENGINE: '1' })
  assert.equal(existsSync(real), true)
})

test('a server is temporary only if its socket has a temporary directory of its own', () => {
  refuseRealEngine({ engine: `unix:${join(root, 'pawl.sock')}` })
  for (const engine of [`unix:${join(tmpdir(), 'pawl.sock')}`, 'unix:/run/pawl/pawl.sock']) assert.throws(() => refuseRealEngine({ engine }), /a test uses/)
})

test('the error shows no password', () => {
  for (const engine of ['postgres://shop:secret@db/shop', 'postgres://db/shop?password=secret', 'postgres://shop:se/cr@et@db/shop']) {
    assert.throws(() => refuseRealEngine({ engine }), / the engine postgres:\/\/db\/shop, which /)
  }
})
