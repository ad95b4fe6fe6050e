// An action reads actors, indexes and logs, and changes nothing.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const play = async (classes, scenario, failures = 0) => assert.ok((await explore(classes, scenario, { failures })).complete)

class Diary extends pawl.Actor {
  static indexes = ['pages']
  static readOnly = ['size']
  pages = 0
  lines = pawl.log()

  write(lines) {
    this.pages++
    for (let n = 0; n < lines; n++) this.lines.append(new Date(n))
  }

  size() { return this.pages }

  export(inRun) {
    this.write(1)
    return inRun ? exporting.ref('1')() : pawl.act(this, 'export', readDiary)
  }
}

const ann = Diary.ref('ann')
const exporting = pawl.workflow('export', () => pawl.act('export', readDiary))

async function readDiary() {
  const [size, counts, entries] = await Promise.all([ann.size(), pawl.count(Diary, 'pages'), Array.fromAsync(pawl.readLog(ann.lines))])
  return [size, [...counts], entries.length, entries.at(-1)]
}

for (const inRun of [false, true]) {
  test(`an action of a ${inRun ? 'run' : 'method'} sees only committed state, also after a crash`, () => play([Diary, exporting], async () => {
    await ann.write(300)
    assert.deepEqual(await ann.export(inRun), [1, [[1, 1]], 300, [300, new Date(299)]])
  }, 1))
}

test('an action changes nothing', async t => {
  t.mock.method(console, 'error', () => {})
  const meddle = pawl.workflow('meddle', async () => {
    await pawl.append('begun')
    return pawl.act('meddle', () => Promise.all([() => ann.write(1), () => pawl.follow(ann.lines)].map(change => Promise.try(change).catch(e => `${e.code}: ${e.message}`))))
  })
  await play([Diary, meddle], async () => {
    const [call, follow] = await meddle.ref('1')()
    assert.match(call, /^read_only: .*write is called inside the action "meddle", and is not a read-only method/)
    assert.match(follow, /^read_only: .*read a log with readLog/)
    assert.equal(await ann.size(), 0)
    assert.deepEqual(await Array.fromAsync(pawl.readLog(meddle.ref('1'))), [[1, 'begun']])
  })
})
