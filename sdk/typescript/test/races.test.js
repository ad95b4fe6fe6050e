// A receive that loses a Promise.race, on the real engine.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { offer, receive, sleep, start, tail, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'

/**
 * Offers a note after the first race has ended. The run then makes a tail call. An event that its code has not got stays over that
 * call, and would be reported at the run's end. The result has the note of each round.
 */
function play(firstRound, expected) {
  const flow = workflow('flow', async first => {
    if (!first) return tail(flow.ref('a'), [(await firstRound()) ?? 'none'])
    return [...first, await receive('note', { within: '1h' }).catch(() => 'none')]
  })
  return explore([flow], async () => {
    const run = await start(flow.ref('a'))
    await advance('90m')
    await offer(flow.ref('a'), 'note', 'hello')
    await advance('1d')
    assert.deepEqual(await run.result(), expected)
  }, { failures: 1 })
}

test('an event that the loser of a race has taken is not lost', () =>
  play(async () => {
    await Promise.race([receive('note'), sleep('first', '1h')])
    return Promise.race([receive('note'), sleep('second', '1h')])
  }, ['none', 'hello']))

test('the winner of a race has used its event', () => play(async () => Promise.race([receive('note'), sleep('first', '2h')]), ['hello', 'none']))

test('so has a loser that races again, or is awaited later', async () => {
  await play(async () => {
    const note = receive('note')
    await Promise.race([note, sleep('first', '1h')])
    return Promise.race([note, sleep('second', '1h')])
  }, ['hello', 'none'])
  await play(async () => {
    const note = receive('note')
    await Promise.race([note, sleep('first', '1h')])
    await sleep('second', '1h')
    return await note
  }, ['hello', 'none'])
})

const tagged = () => receive('note').then(note => note.toUpperCase()).finally(() => {})

test('an event that a loser behind then has taken is not lost', () =>
  play(async () => {
    await Promise.race([tagged(), sleep('first', '1h')])
    await sleep('second', '1h')
  }, ['none', 'hello']))

test('a loser behind then that is awaited later, or races again, has used its event', async () => {
  for (const again of [note => note, note => Promise.race([note, sleep('third', '1h')])]) {
    await play(async () => {
      const note = tagged()
      await Promise.race([note, sleep('first', '1h')])
      await sleep('second', '1h')
      return await again(note)
    }, ['HELLO', 'none'])
  }
})
