// The progress of long actions, on the real engine.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const day = new Date('2030-01-01T12:00:00Z')

/** Each try saves one page, and only the third one ends. */
const importPages = save => async () => {
  const { page, since } = pawl.savedProgress() ?? { page: 0, since: day }
  if (page >= 2) return `${page} pages since ${since.getUTCFullYear()}`
  await save({ page: page + 1, since })
  throw pawl.retry('busy', '1h')
}

for (const save of [pawl.saveProgress, pawl.commitProgress]) {
  const copy = pawl.workflow('copy', () => pawl.act('copy', importPages(save)))
  class Copier extends pawl.Actor {
    copy() {
      return pawl.act(this, 'copy', importPages(save))
    }
  }

  test(`the next try begins with the value of ${save.name}`, () =>
    explore([copy, Copier], async () => {
      assert.equal(await copy.ref('a')(), '2 pages since 2030')
      assert.equal(await Copier.ref('a').copy(), '2 pages since 2030')
    }, { failures: 1 }))
}

test('a try that saves no progress is ended and repeated', async t => {
  const stalls = pawl.workflow('stalls', () =>
    pawl.act('copy', async () => {
      if (pawl.savedProgress()) return 'repeated'
      pawl.saveProgress(1)
      await once(pawl.signal(), 'abort')
      return 'late'
    }, pawl.backoff({ first: '1ms', progressTimeout: '50ms' })))
  const data = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
  pawl.connect({ engine: `local:${data}?durability=process` })
  await pawl.serve(stalls)
  assert.equal(await stalls.ref('a')(), 'repeated')
  assert.throws(() => pawl.saveProgress(1), { code: 'not_in_method' })
})

test('an undo reads the progress of its action, and has its own', async () => {
  let seen
  const stop = pawl.undoFunction('stop', () => void seen.push([pawl.undoneProgress(), pawl.savedProgress()]))
  const renders = pawl.workflow('renders', async () => {
    await pawl.act('done', () => pawl.commitProgress('finished'), pawl.undo(stop))
    await pawl.act('render', async () => {
      await pawl.commitProgress({ job: 'j1', since: day })
      throw new pawl.Failure('no quota')
    }, pawl.undo(stop))
  })
  await explore([renders, stop], async () => {
    seen = []
    await assert.rejects(renders.ref('a')(), /no quota/)
    await renders.waitUndos('a')
    assert.deepEqual(seen, [[{ job: 'j1', since: day }, undefined], [undefined, undefined]])
  }, { failures: 0 })
})
