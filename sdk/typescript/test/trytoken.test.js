// The token with which a store rejects a late write, on the real engine.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'

const store = { value: 0, token: '' }
let heal, lateWrite
const networkHeals = new Promise(resolve => (heal = resolve))

/** Reports whether the store has accepted the write. */
function write(value) {
  const token = pawl.tryToken()
  if (token < store.token) return false
  Object.assign(store, { value, token })
  return true
}

class Accumulator extends pawl.Actor {
  set(value) {
    return pawl.act(this, 'set', async () => {
      if (lateWrite) return write(value)
      lateWrite = networkHeals.then(() => write(value))
      await once(pawl.signal(), 'abort')
      throw pawl.signal().reason
    }, pawl.backoff({ first: '1ms', timeout: '50ms' }))
  }

  outside() {
    return pawl.tryToken()
  }
}

test('a store rejects a write that has outlasted the timeout of its try', async t => {
  const data = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
  pawl.connect({ engine: `local:${data}?durability=process` })
  await pawl.serve(Accumulator)
  for (const value of [1, 2, 3]) assert.equal(await Accumulator.ref('a').set(value), true)
  heal()
  assert.equal(await lateWrite, false)
  assert.equal(store.value, 3)
  await assert.rejects(Accumulator.ref('a').outside(), /tryToken works only in an action/)
})
