// The standard error of programs that do not configure their logging.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'

let dir
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'pawl'))))
afterEach(() => rmSync(dir, { recursive: true }))

function stderrOf(code, { engine = `local:${dir}/my%20data?durability=process` } = {}) {
  const input = `import * as pawl from 'pawl'
    const [order, refund] = ['order', 'refund'].map(name => pawl.workflow(name, () => pawl.receive('go')))
    ${code}; await pawl.close()`
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8', env: { ...process.env, PAWL_ENGINE: engine } })
  assert.equal(status, 0, stderr)
  return stderr
}

test('serving workflows prints nothing', () => assert.equal(stderrOf('await pawl.serve(order); await pawl.serve(refund)'), ''))

test('a check creates no data directory', () => {
  for (const engine of [join(dir, 'data'), undefined]) {
    assert.match(stderrOf('await pawl.check([order]); await pawl.rehearse([order])', { engine }), /data does not exist.*replayed 0 runs/s)
    assert.deepEqual(readdirSync(dir), [])
  }
})

test('a check counts the runs, and misses a workflow', () => {
  stderrOf("await pawl.serve(order); await pawl.start(order.ref('1'))")
  assert.match(stderrOf('await pawl.check([order]); console.error(await pawl.check([refund]))'), /replayed 1 run\n.*order is gone/s)
})
