import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { test } from 'node:test'
import { URL } from 'node:url'

test('Ctrl-Break, which Windows sends as SIGBREAK, closes and exits', t => {
  const dir = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }))
  const program = `import { Actor, serve } from '${new URL('../dist/index.js', import.meta.url)}'
    await serve(class Counter extends Actor { add() {} })
    if (!process.emit('SIGBREAK', 'SIGBREAK')) process.exit(1)`
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { env: { ...process.env, PAWL_ENGINE: dir }, timeout: 120_000 })
  assert.equal(status, 0, String(stderr))
})
