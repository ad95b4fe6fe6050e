// The option actionsOnly on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'

class Plain extends pawl.Actor {
  run() {
    return 1
  }
}

class Quick extends Plain {
  static actionsOnly = true
}

test('only the declared type begins early', async t => {
  const dir = mkdtempSync(join(tmpdir(), 'pawl'))
  t.after(() => rmSync(dir, { recursive: true }))
  pawl.connect({ engine: `local:${dir}/data?trace=${dir}/trace` })
  try {
    await pawl.serve(Plain, Quick)
    await Quick.ref('q').run()
    await Plain.ref('p').run()
  } finally {
    await pawl.close()
  }
  const events = readFileSync(`${dir}/trace`, 'utf8').trim().split('\n').map(line => JSON.parse(line))
  assert.deepEqual(events.filter(e => e.kind === 'begin').map(e => e.at_once), [true, undefined])
})
