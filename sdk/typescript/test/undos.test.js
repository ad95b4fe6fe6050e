// Undo functions, undoFinally, and the order of undos, on the real engine.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, actOn, Actor, backoff, dropUndos, Failure, retry, sleep, start, undo, undoFinally, undoFunction, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'

/** The effects on a provider that honours idempotency keys. */
const outside = new Map()
const noon = new Date('2030-01-01T12:00:00Z')

const charge = (cents, key) => (outside.set(key, `charge ${cents}`), { at: noon })
const lock = (door, key) => void outside.set(key, `lock ${door}`)

const refund = undoFunction('refund', (cents, key, receipt) => {
  if (cents === 13) throw new Failure('403')
  outside.set(`-${key}`, `${receipt?.at.getTime() === noon.getTime() ? 'refund' : 'cancel'} ${cents}`)
})
const unlock = undoFunction('unlock', async (door, key) => outside.set(`-${key}`, `unlock ${door}`), backoff({ first: '1s' }))

class Porter extends Actor {
  close(door) {
    return act(this, 'close', key => void outside.set(key, `close ${door}`))
  }
}

async function order(cents) {
  await actOn('lock', lock, 'a', undoFinally(unlock))
  await actOn('charge', charge, cents, undo(refund))
  await actOn('open', lock, 'b', undoFinally(Porter.ref('p').close, 'b'))
  await sleep('pack', '1d')
  if (cents < 100) throw new Failure('too little')
}

/** Checks what the outside has seen, in each schedule. */
function play(code, input, want, failures = 1) {
  const flow = workflow('flow', code)
  return explore([flow, refund, unlock, Porter], async () => {
    outside.clear()
    await start(flow.ref('a'), input)
    await advance('2d')
    await flow.waitUndos('a').catch(e => outside.set('error', e.code))
    assert.equal([...outside.values()].join(', '), want)
  }, { failures })
}

test('a success sends only the finallys', () => play(order, 100, 'lock a, charge 100, lock b, close b, unlock a'))

test('an error sends all undos, the last first', () => play(order, 5, 'lock a, charge 5, lock b, close b, refund 5, unlock a'))

test('a refused undo is parked, and holds up no other', () =>
  assert.rejects(play(order, 13, 'lock a, charge 13, lock b, close b, unlock a, parked', 0), /the undo \w+ is parked, and needs an operator/))

test('dropUndos waits for the finallys', () => play(async doors => {
  for (const door of doors) {
    await actOn('lock', lock, door, undoFinally(unlock))
    await dropUndos()
  }
}, 'ab', 'lock a, unlock a, lock b, unlock b'))

test('a step in doubt has no result', () => play(async cents => {
  const unanswered = () => Promise.reject(retry(new Error('no answer')))
  await actOn('charge', unanswered, cents, undo(refund), backoff({ attempts: 1 })).catch(() => Promise.reject(new Failure('gave up')))
}, 5, 'cancel 5', 0))

test('mistakes with undo functions say what to write', () => {
  assert.throws(() => undo(refund, 5), /write undo\(refund\)/)
  assert.throws(() => undoFunction('refund', 5), /needs its code/)
  assert.throws(() => undoFunction('refund', () => {}, { attempts: 2 }), /a backoff/)
})
