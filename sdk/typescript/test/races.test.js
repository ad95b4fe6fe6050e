// A receive that loses a Promise.race, on the real engine.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { any, offer, receive, receiveBatch, sleep, start, tail, workflow } from 'pawl'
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

/** The ways to lose a race, with and without a callback that only builds a value. */
const losers = [
  () => Promise.race([receive('note'), sleep('first', '1h')]),
  () => Promise.any(new Set([receive('note').then(note => ({ kind: 'note', note })), sleep('first', '1h')])),
]

test('the next receive gets the event that comes while it waits', async () => {
  for (const lose of [...losers, () => Promise.race([receive('note').then(note => note.trim()), sleep('first', '1h')])]) {
    await play(async () => (await lose(), Promise.race([receive('note'), sleep('second', '1h')])), ['hello', 'none'])
  }
})

test('the next receive gets the event that has come before it', async () => {
  for (const lose of losers) {
    await play(async () => (await lose(), await sleep('second', '1h'), receive('note', { within: '1h' })), ['hello', 'none'])
  }
})

test('so do any, a batch, and a receive from before the race', async () => {
  await play(async () => (await losers[0](), await sleep('second', '1h'), (await any([receive('note'), sleep('third', '1h')])).value), ['hello', 'none'])
  await play(async () => {
    await Promise.race([receiveBatch('note', { most: 9 }), sleep('first', '1h')])
    await sleep('second', '1h')
    return receiveBatch('note', { most: 9, within: '1h' })
  }, [['hello'], 'none'])
  await play(async () => {
    const later = receive('note', { within: '3h' })
    await losers[0]()
    await sleep('second', '1h')
    return later
  }, ['hello', 'none'])
})

test('the next receive has its own time limit', () =>
  play(async () => (await losers[0](), receive('note', { within: '10m' }).catch(e => e.code)), ['expired', 'hello']))

/** Sends four notes, one in each hour. */
function collect(code, expected) {
  const flow = workflow('flow', code)
  return explore([flow], async () => {
    const run = await start(flow.ref('a'))
    for (const note of [1, 2, 3, 4]) {
      await advance('1h')
      await offer(flow.ref('a'), 'note', note)
    }
    await advance('1d')
    assert.deepEqual(await run.result(), expected)
  }, { failures: 1 })
}

test('a pool of receives gets each event once', () =>
  collect(async () => {
    const [pool, notes] = [new Map(), []]
    const add = slot => pool.set(slot, receive('note').then(note => [slot, note]))
    for (const slot of [1, 2]) add(slot)
    while (notes.length < 4) {
      const [slot, note] = await Promise.race(pool.values())
      notes.push(note)
      await sleep('work', '70m')
      add(slot)
    }
    return notes.toSorted()
  }, [1, 2, 3, 4]))

test('a callback with an effect gets each event once', () =>
  collect(async () => {
    const notes = []
    while (notes.length < 4) {
      await Promise.race([receive('note').then(note => notes.push(note)), sleep('quiet', '25m')])
      await sleep('work', '50m')
    }
    return notes
  }, [1, 2, 3, 4]))

test('a loser that is awaited before the next receive keeps its event', () =>
  collect(async () => {
    const first = receive('note')
    await Promise.race([first, sleep('quiet', '30m')])
    await sleep('work', '1h')
    const second = receive('note')
    return [await first, await second, await receive('note'), await receive('note')]
  }, [1, 2, 3, 4]))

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

test('a loser that wins an any has used its event', () =>
  play(async () => {
    const note = receive('note')
    await Promise.race([note, sleep('first', '1h')])
    return (await any([note, sleep('second', '1h')])).value
  }, ['hello', 'none']))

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
