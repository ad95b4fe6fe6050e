// An async function that loses a race and then takes an event, on the real engine.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { actOn, any, close, connect, offer, receive, serve, sleep, start, workflow } from 'pawl'

process.env.PAWL_SUSPEND_AFTER = '0'
const data = mkdtempSync(join(tmpdir(), 'pawl-'))
connect({ engine: `local:${data}?durability=process` })
after(() => close().then(() => rmSync(data, { recursive: true })))

const command = (...words) => execFileSync(process.env.PAWL_BIN, [...words, '--engine', data], { encoding: 'utf8' })

let workflows = 0

/** The helper loses a race, and ends with the next note. The run continues with `later`. Returns the number of its reports. */
async function reports(helper, later = () => {}) {
  const name = `flow${++workflows}`
  const flow = workflow(name, async () => {
    let ended
    const hasEnded = new Promise(resolve => (ended = resolve))
    const loser = helper().finally(ended)
    await Promise.race([loser, sleep('first', '1ms')])
    await offer(flow.ref('a'), 'note', 'hello')
    await later(loser, hasEnded)
    await hasEnded
    await sleep('last', '1ms')
  })
  await serve(flow)
  await (await start(flow.ref('a'))).result()
  const parked = command('invocations', 'ls', '--status', 'parked', '-o', 'jsonl').split('\n')
  return parked.filter(line => line.includes(name) && line.includes('unused_event')).length
}

const note = async () => await receive('note')

test('an event that an async function has taken after its race is reported', async () => {
  assert.equal(await reports(note), 1)
  assert.equal(await reports(async () => (await any([receive('note'), sleep('late', '1h')])).value), 1)
  assert.equal(await reports(async () => actOn('check', text => text, await note())), 1)
  assert.equal(await reports(() => Promise.race([note(), sleep('late', '1h')])), 1)
})

test('a loser that is awaited later, or races again, has used its event', async () => {
  assert.equal(await reports(note, loser => loser), 0)
  assert.equal(await reports(note, loser => Promise.race([loser, sleep('second', '1h')])), 0)
  assert.equal(await reports(note, async (loser, hasEnded) => (await hasEnded, await sleep('second', '1ms'), await loser)), 0)
})

test('a loser is not blamed for the event of other code', async () => {
  assert.equal(await reports(async () => await sleep('slow', '200ms'), note), 0)
})
