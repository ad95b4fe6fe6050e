// A recorded result that does not fit a later release: members with their defaults, and the decision of an operator.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import * as pawl from 'pawl'
import { z } from 'zod'

process.env.PAWL_SUSPEND_AFTER = '0'
const data = mkdtempSync(join(tmpdir(), 'pawl-'))
pawl.connect({ engine: `local:${data}?durability=process` })
after(() => pawl.close().then(() => rmSync(data, { recursive: true })))

let onEnd = () => {}
pawl.around(({ kind }, next) => (kind === 'method' ? next().finally(() => onEnd()) : next()))

let workflows = 0

/** Records a result under one schema, and wakes the run under another. Behind the action the run goes to disk twice more. */
async function rolledBack(result, recordedAs, readAs) {
  let schema = recordedAs
  const flow = pawl.workflow(`flow${++workflows}`, async () => {
    const quote = await pawl.act('quote', () => result, schema)
    await pawl.receive('go')
    for (let i = 0; i < 2; i++) await pawl.sleep('nap', 50)
    return quote
  })
  await pawl.serve(flow)
  const ended = new Promise(resolve => (onEnd = resolve))
  const run = await pawl.start(flow.ref('a'))
  await ended
  schema = readAs
  await pawl.offer(flow.ref('a'), 'go', 0)
  return run
}

const accept = run => execFileSync(process.env.PAWL_BIN, ['invocations', 'resume', run.id, '--accept', 'recorded', '--engine', data])

const plain = z.object({ cents: z.number() })
const priced = plain.extend({ currency: z.string().default('EUR'), tax: z.object({ percent: z.number() }).default({ percent: 0 }) })

test('a member that is empty or has its default makes no difference', async () => {
  const run = await rolledBack({ cents: 500, tax: { percent: 0 } }, priced, plain)
  assert.deepEqual(await run.result(), { cents: 500 })
})

test('a renamed member parks the run although it has its default', async () => {
  const run = await rolledBack({ cents: 500 }, priced, plain.extend({ unit: z.string().default('USD') }))
  await assert.rejects(run.result(), /currency is not in the schema/)
})

test('an operator accepts a lost member for good', async () => {
  const run = await rolledBack({ cents: 500, currency: 'USD' }, priced, plain)
  await assert.rejects(run.result(), /currency is not in the schema.*--accept recorded/)
  accept(run)
  assert.deepEqual(await run.result(), { cents: 500 })
})

test('an operator accepts a result that the schema refuses', async () => {
  const run = await rolledBack({ cents: 500 }, plain, z.object({ cents: z.number().max(100) }))
  await assert.rejects(run.result(), /is not compatible with the code/)
  accept(run)
  assert.deepEqual(await run.result(), { cents: 500 })
})
