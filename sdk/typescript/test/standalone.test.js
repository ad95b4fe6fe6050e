// The standalone server of Next.js works in a directory that the next build deletes.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

test('no data is stored in the output of a build', t => {
  const project = mkdtempSync(join(tmpdir(), 'pawl-next-'))
  t.after(() => rmSync(project, { recursive: true }))
  const cwd = join(project, '.next', 'standalone')
  mkdirSync(cwd, { recursive: true })
  const program = `
    import * as pawl from ${JSON.stringify(import.meta.resolve('pawl'))}
    await pawl.serve(class Counter extends pawl.Actor { add() {} })
    await pawl.close(0)`
  const env = { PAWL_BIN: process.env.PAWL_BIN, __NEXT_PRIVATE_STANDALONE_CONFIG: '{}' }
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { cwd, env, encoding: 'utf8' })
  assert.deepEqual([status, readdirSync(cwd)], [1, []])
  assert.match(stderr, /the next build would delete the data/)
})
