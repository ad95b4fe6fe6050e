// Replies, batches, next runs and cancels that wait, on virtual time.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, any, cancelRun, offer, outboxCancel, outboxOffer, receive, receiveBatch, RejectedEvents, request, sleep, start, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { z } from 'zod'

test('every request gets one reply', () => {
  const sums = workflow('sums', async sum => {
    for (;;) {
      const add = receive('add')
      if ((await add) === 0n) return sum
      await add.reply((sum += await add))
    }
  })
  const asker = workflow('asker', () => act('ask', key => request(sums.ref('a'), 'add', 5n, { key })))
  return explore([sums, asker], async () => {
    const ref = sums.ref('a')
    assert.equal(await request(ref, 'add', 1n, { key: 'first', orStart: 100n }), 101n)
    await advance('1d')
    assert.equal(await asker.ref('b')(), 106n)
    assert.equal(await request(ref, 'add', 7n, { key: 'first' }), 101n)
    await assert.rejects(request(ref, 'add', 0n), { code: 'no_reply' })
    await assert.rejects(request(ref, 'add', 1n), { code: 'not_found' })
    await assert.rejects(request(sums.ref('unborn'), 'add', 1n, { timeout: '1s' }), { code: 'outcome_unknown' })
  }, { failures: 1 })
})

test('a digest gets its notes in batches, and a late note starts the next run', () => {
  const mails = new Map()
  const digest = workflow('digest', async to => {
    const notes = receiveBatch('note', { most: 2, quiet: '5m', schema: z.object({ at: z.any() }).transform(note => note.at.getTime()) })
    await any([notes, sleep('long', '1d')])
    const times = await notes
    await act('mail', key => void mails.set(key, `${to} ${times}`))
    await sleep('mailing', '1h')
  })
  return explore([digest], async () => {
    mails.clear()
    for (const n of [1, 2, 3]) await offer(digest.ref('a'), 'note', { at: new Date(n) }, { key: `${n}`, orStart: `for ${n}`, nextRun: true })
    await advance('1d')
    assert.deepEqual([...mails.values()], ['for 1 1,2', 'for 3 3'])
    assert.throws(() => offer(digest.ref('a'), 'note', 1, { nextRun: true }), /orStart/)
  }, { failures: 1 })
})

test('a start of a new run counts once, and a workflow gets no answer', () => {
  const plan = workflow('plan', async name => name)
  const upgrade = workflow('upgrade', async () => {
    const started = await start(plan.ref('a'), 'max', { newRun: 'c2' })
    assert.throws(() => started.began, { code: 'bad_method' })
    assert.throws(() => started.result(), { code: 'bad_method' })
    return JSON.stringify(started)
  })
  return explore([plan, upgrade], async () => {
    for (const [name, newRun, began, result] of [['basic', undefined, true, 'basic'], ['basic', undefined, false, 'basic'], ['pro', 'c1', true, 'pro'], ['pro', 'c1', true, 'pro']]) {
      const started = await start(plan.ref('a'), name, { newRun })
      assert.deepEqual([started.began, await started.result()], [began, result])
    }
    await upgrade.ref('u')()
    await advance('1m')
    assert.equal(await plan.ref('a')('max'), 'max')
  }, { failures: 1 })
})

test('an event that the schema rejects leaves the others of its batch', () => {
  const tally = workflow('tally', async () => {
    const counts = receiveBatch('count', { most: 3, quiet: '1m', schema: z.number().refine(n => n !== 2) })
    const error = await counts.catch(e => e)
    await sleep('replay', '1d')
    return [error instanceof RejectedEvents, error.code, error.accepted, error.rejected]
  })
  return explore([tally], async () => {
    for (const n of [1, 2, 3]) await offer(tally.ref('a'), 'count', n, { key: `${n}` })
    assert.deepEqual(await tally.ref('a')(), [true, 'bad_payload', [1, 3], [2]])
  }, { failures: 0 })
})

test('a cancel says whether it has found a run, and can wait for its run', () => {
  const claim = workflow('claim', () => sleep('review', '1d'))
  const clerk = workflow('clerk', () => cancelRun(claim.ref('c'), 'withdrawn', { orWait: true }))
  return explore([claim, clerk], async () => {
    assert.equal(await cancelRun(claim.ref('a')), false)
    await start(claim.ref('a'))
    assert.equal(await cancelRun(claim.ref('a'), 'withdrawn'), true)
    assert.equal(await cancelRun(claim.ref('b'), 'withdrawn', { orWait: true }), false)
    assert.equal(await clerk.ref('x')(), false)
    for (const id of 'abc') await assert.rejects(claim.ref(id)(), { code: 'canceled', message: /withdrawn/ })
  }, { failures: 0 })
})

test('the rows of the outbox for a next run and a cancel', async () => {
  const [rows, ref] = [[], workflow('mail', () => {}).ref('a')]
  const tx = { query: (_, row) => rows.push(row.slice(0, 5)) }
  await outboxOffer(tx, ref, 'note', 1, { orStartNext: 'ann' })
  await outboxCancel(tx, ref, 'withdrawn')
  assert.deepEqual(rows, [['mail', 'a', '@offer_next_run', '1', '{"name":"note","input":"\\"ann\\""}'], ['mail', 'a', '@cancel', '"withdrawn"', '{}']])
})
