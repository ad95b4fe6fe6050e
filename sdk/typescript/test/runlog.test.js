// The log of a run on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

let seen

async function write(topic) {
  if (topic === 'slow') seen = Promise.withResolvers()
  pawl.preview('dr')
  pawl.append('of the action')
  if (topic === 'slow' && (await seen.promise) === 'fail') throw new Error('broken off')
  return 'draft'
}

const report = pawl.workflow('report', async topic => {
  pawl.append(topic === 'date' ? new Date(5) : topic)
  const draft = await pawl.actOn('write', write, topic, pawl.backoff({ first: '1ms' }))
  await pawl.sleep('rest', '10ms')
  pawl.append(draft)
})

class Misplaced extends pawl.Actor {
  note() {
    pawl.append('x')
  }
}

const dir = mkdtempSync(join(tmpdir(), 'pawl-'))
before(() => (pawl.connect({ engine: `local:${dir}?durability=process` }), pawl.serve(report, Misplaced)))
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('a reader gets previews, and each entry once, until the run ends', async () => {
  await pawl.start(report.ref('slow'), 'slow')
  const [got, answers] = [[], ['pass', 'fail']]
  for await (const update of pawl.follow(report.ref('slow'))) {
    got.push(`${update.kind} ${update.value ?? update.text ?? update.reason}`)
    if (update.kind === 'preview') seen.resolve(answers.pop())
  }
  assert.deepEqual(got.slice(0, 4), ['entry slow', 'preview dr', 'reset retry', 'preview dr'])
  assert.deepEqual(got.slice(4).toSorted(), ['entry draft', 'entry of the action', 'reset ended'])
})

test('an ended run is read from a cursor', async () => {
  await report.ref('date')('date')
  const [first, ...rest] = await Array.fromAsync(pawl.follow(report.ref('date')))
  assert.deepEqual(first.value, new Date(5))
  assert.deepEqual(await Array.fromAsync(pawl.follow(report.ref('date'), first.cursor)), rest)
})

test('events end with the run', async () => {
  await report.ref('sse')('sse')
  const body = await pawl.sse(pawl.follow(report.ref('sse'))).text()
  assert.deepEqual([...body.matchAll(/"kind":"(\w+)"/g)].map(match => match[1]), ['entry', 'entry', 'entry', 'end'])
})

test('mistakes say what to do', async () => {
  await assert.rejects(Array.fromAsync(pawl.follow(report.ref('none'))), /there is no run report\/none/)
  await assert.rejects(Misplaced.ref('m').note(), /this.messages.append/)
})
