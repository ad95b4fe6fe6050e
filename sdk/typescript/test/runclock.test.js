// A run must not lose the record of its clocks, whatever its first step is and however it goes back.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { library } from './library.js'

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
pawl.connect({ engine: `local:${dir}?durability=process` })
after(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

class Desk extends pawl.Actor {
  ring() {}
}

/** The machine's clock has moved on when this function reads the time, and the run's has not. */
function hasTimeOfRun() {
  const later = pawl.outside(() => Date.now()) + 2
  while (pawl.outside(() => Date.now()) < later);
  return [library.now(), library.instant().epochMilliseconds].every(time => time === pawl.now().getTime())
}

const firstSteps = [
  () => pawl.act('step', () => {}),
  () => pawl.sleep('step', '1h'),
  () => pawl.receive('step', { within: '1h' }).catch(() => {}),
  () => Desk.ref('a').ring(),
  () => pawl.start(Desk.ref('a').ring),
  () => pawl.tell(Desk.ref('a').ring),
  () => pawl.delegate('step', Desk.ref('a').ring).wait(),
  () => pawl.patched('step'),
]

for (const step of firstSteps) {
  test(`each attempt has the run's time, after deaths and a tail call: ${step}`, async () => {
    const seen = new Set()
    const flow = pawl.workflow('flow', async (isLast, id) => {
      seen.add(hasTimeOfRun())
      await step()
      await pawl.sleep('rest', '1h')
      if (!isLast) return pawl.tail(flow.ref(id), true)
    })
    await explore([flow, Desk], () => flow.ref('a')(false), { failures: 1 })
    assert.deepEqual([...seen], [true])
  })
}

for (const from of ['', 'first', 'second']) {
  test(`a redo keeps the run's time: from "${from}"`, async () => {
    const seen = []
    const flow = pawl.workflow(`redone${from}`, async () => {
      await pawl.act('first', () => {}, pawl.repeatStep)
      await pawl.act('second', () => {}, pawl.repeatStep)
      if (seen.push(hasTimeOfRun()) === 1) throw new pawl.Failure('closed')
    })
    await pawl.serve(flow)
    await assert.rejects(flow.ref('a')(), /closed/)
    await flow.redo('a', from)
    await flow.ref('a')()
    assert.ok(seen.length > 1 && seen.every(Boolean))
  })
}
