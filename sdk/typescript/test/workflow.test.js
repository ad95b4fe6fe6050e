// Workflows on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setImmediate as tick } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import * as pawl from 'pawl'
import { act, all, any, ask, delegate, Expired, offer, receive, sleep, start, undo, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { z } from 'zod'

class Unlucky extends pawl.Failure {}

class Tally extends pawl.Actor {
  static readOnly = ['sum']
  total = 0
  add(n) {
    if (n === 13) throw new Unlucky('13')
    return (this.total += n)
  }
  sum() {
    return this.total
  }
  async launch(days) {
    await start(child.ref('c'), days)
    await act(this, 'later', () => {})
  }
  nap() {
    return sleep('nap', '1d')
  }
}

const tally = Tally.ref('t')
const child = workflow('child', (days, id) => sleep('nap', `${days}d`).then(() => `${id} slept ${days}`))

/** The effects on a provider that honours idempotency keys. */
const outside = new Map()
const effect = (name, ...options) => act(name, key => void outside.set(key, name), ...options)
const effects = () => [...outside.values()].join(' ')

/** Explores a workflow. The scenario gets its started run and its reference. */
function play(code, scenario, { failures = 0, cancels, lostAnswers, ...options } = {}) {
  const flow = workflow('flow', code, options)
  return explore([flow, child, Tally], async () => {
    outside.clear()
    await scenario(await start(flow.ref('a'), 0), flow.ref('a'), flow)
  }, { failures, cancels, lostAnswers })
}

const gives = want => async run => assert.deepEqual(await run.result(), want)

test('a flow with a loop survives a death at every point', () => play(async () => {
  const before = await tally.sum()
  await sleep('trial', '3d')
  for (let round = 0; round < 3; round++) {
    await effect('remind')
    pawl.tell(tally.add, 1)
    try {
      return [before, round, await tally.add(await receive('paid', { within: '7d' }))]
    } catch (e) {
      if (!(e instanceof Expired)) throw e
    }
  }
}, async (run, ref) => {
  await advance('12d')
  await offer(ref, 'paid', 100)
  assert.deepEqual([await run.result(), effects(), await tally.sum()], [[0, 1, 102], 'remind remind', 102])
}, { failures: 1 }))

test('the id of a run is its key, for as long as keep says', () => play(async n => (await effect('mail'), n), async (run, ref, flow) => {
  assert.equal((await start(ref, 1)).id, run.id)
  await advance('29d')
  assert.deepEqual([await ref(0), await (await workflow('flow').attach('a')).result()], [0, 0])
  await assert.rejects(ref(2), { code: 'key_reused' })
  await assert.rejects((await flow.attach('b')).result(), { code: 'not_found' })
  await pawl.schedule('again', { after: '3d' }, ref, 4)
  await advance('4d')
  assert.deepEqual([await ref(4), effects()], [4, 'mail mail'])
}, { keep: '30d' }))

test('a method that runs again starts one run', () => explore([Tally, child], async () => {
  await tally.launch(1)
  assert.equal(await (await child.attach('c')).result(), 'c slept 1')
}, { failures: 1 }))

test('a loop over any loses no offer', () => play(async () => {
  await sleep('open', '1d')
  const pay = receive('pay')
  for (let cart = ''; ;) {
    const first = await any({ pay, idle: sleep('idle', '2d'), item: receive('add') })
    if (first.name === 'pay') return cart + (await pay)
    cart += first.name === 'item' ? first.value : '-'
  }
}, async (run, ref) => {
  for (const item of 'ab') await offer(ref, 'add', item)
  await advance('4d')
  await offer(ref, 'add', 'c')
  await offer(ref, 'pay', 1)
  await offer(ref, 'add', 'd')
  assert.equal(await run.result(), 'ab-c1')
}, { failures: 1 }))

test('all and any wait for delegates, and the losers are cancelled', () => play(async () => {
  const [good, bad] = await all([delegate('add', tally.add, 5), delegate('bad', tally.add, 13)])
  const won = await any([delegate('slow', child.ref('slow'), 9), delegate('quick', child.ref('quick'), 1)])
  return [good.value, bad.error instanceof Unlucky, won, await delegate('one', tally.add, 1).wait(), await all([])]
}, async run => {
  await gives([5, true, { name: 'quick', value: 'quick slept 1' }, 6, []])(run)
  await assert.rejects((await child.attach('slow')).result(), { code: 'canceled' })
}, { failures: 1 }))

test('answers come back equal, as their schemas parse them', () => play(async () => {
  const question = await ask('ok', 'subject', { schema: z.object({ by: z.string().default('nobody') }) })
  const [at, odd] = await all([receive('at'), receive('odd', { schema: z.number().refine(n => n % 2) })])
  return [at.value, odd.error.code, await question.wait()]
}, async (run, ref) => {
  await offer(ref, 'at', new Date(5))
  await offer(ref, 'odd', 2)
  await advance('1d')
  await pawl.answer(ref, 'ok', {})
  await gives([new Date(5), 'bad_payload', { by: 'nobody' }])(run)
}))

test('branches sleep for different times', () => play(() => Promise.all([3, 1, 2].map(async days => {
  await sleep(`nap ${days}`, `${days}d`)
  await effect(`${days}`)
})), async run => {
  await advance('49h')
  assert.equal(effects(), '1 2')
  await run.result()
  assert.equal(effects(), '1 2 3')
}, { failures: 1 }))

test('a cancel passes a handler of time-outs, and sends the undos', async () => {
  const waits = [
    () => sleep('long', new Date(pawl.now().getTime() + 30 * 86_400_000)),
    () => receive('paid', { within: '30d' }),
    () => any([receive('paid'), sleep('long', '30d')]),
    () => delegate('child', child.ref('c'), 30).wait(),
    () => act('down', () => Promise.reject(pawl.retry('busy', '30d'))),
  ]
  for (const wait of waits) {
    await play(async () => {
      await effect('book', undo(tally.add, 10))
      await pawl.once(tally.add, 5, undo(tally.add, -5))
      await wait().catch(e => e instanceof Expired || Promise.reject(e)).finally(() => tally.add(1))
    }, async (run, ref) => {
      await advance('1d')
      await pawl.cancel(ref, 'enough')
      await assert.rejects(run.result(), { code: 'canceled' })
      await advance()
      assert.equal(await tally.sum(), 11)
    })
  }
})

test('after a cancel or a lost answer at any point, a charge is kept or refunded', () => play(async () => {
  await effect('charge', undo(tally.add, 1))
  await sleep('ship', '1d')
}, async run => {
  const failed = await run.result().then(() => false, e => e.code === 'canceled' || pawl.outcomeUnknown(e) || Promise.reject(e))
  await advance()
  if (effects()) assert.equal(await tally.sum(), failed ? 1 : 0)
}, { cancels: 1, lostAnswers: 1 }))

test('every attempt gets the recorded error of an action', async () => {
  const seen = new Set()
  const outage = () => Promise.reject(pawl.retry('503'))
  await play(async () => {
    const errors = [await act('look', outage, pawl.backoff({ attempts: 1 }), pawl.readStep).catch(e => e), await act('no', () => Promise.reject(new Unlucky('no'))).catch(e => e)]
    seen.add(errors.map(e => [e.constructor.name, pawl.outcomeUnknown(e), e.message.slice(0, 9)]).join(' '))
    await sleep('nap', '1d')
  }, run => run.result())
  assert.deepEqual([...seen], ['InDoubt,true,give up t Unlucky,false,no'])
})

test('a run continues with a tail call, and has its input checked', () => {
  const billing = workflow('billing', async (month, id) => {
    await effect(`bill${month}`)
    await sleep('month', '30d')
    return month === 2 ? 'ended' : pawl.tail(billing.ref(id), month + 1)
  }, { input: z.number().default(0), retried: pawl.backoff({ attempts: 2 }), limit: pawl.limit('billing', { atOnce: 1 }) })
  return explore([billing], async () => {
    outside.clear()
    assert.deepEqual([await billing.ref('a')(), effects()], ['ended', 'bill0 bill1 bill2'])
    await assert.rejects(billing.ref('b')('may'), { code: 'bad_payload' })
    assert.equal(await (await start(billing.ref('b'), 2)).result(), 'ended') // replaces the run that could not start
  }, { failures: 0 })
})

test('mistakes get an error that says what to write', async t => {
  t.mock.method(console, 'error', () => {})
  const mistakes = {
    'local variables': function () { this.count = 1 },
    'move the call out of the action, to after it returns': () => act('slow', () => sleep('nap', '1d')),
    'a wait is used inside the action': async () => {
      const nap = sleep('nap', '1d')
      await act('slow', async () => await nap)
    },
    'does not await sleep .test.workflow.test.js': () => void sleep('nap', '1d'),
    'does not await its call': () => void tally.add(1),
    'write sleep': () => sleep('1d'),
    'use within, schema': () => receive('paid', { timeout: '1d' }),
    'use Promise.all': () => all([tally.add(1)]),
    'delegate to it': () => child.ref('c')(1),
    'write a workflow, or continue with later': () => tally.nap(),
  }
  // A mistake behind a step parks the run, which fails the exploration.
  for (const [advice, code] of Object.entries(mistakes)) await assert.rejects(play(code, run => run.result()), new RegExp(`^.*${advice}`))
  assert.throws(() => workflow('flow', () => {}, { kep: '1d' }), /use keep/)
  await assert.rejects(explore([workflow('flow')], () => {}), /without its function/)
})

test('the timeline has each step once, and no hint for a loop', async () => {
  const error = await play(async () => {
    for (let i = 0; i < 2; i++) {
      await tally.add(1)
      await effect('remind')
      await any([receive('paid'), sleep('grace', '7d')])
    }
  }, run => run.result().then(() => assert.fail('late'))).catch(e => e)
  const round = [
    'calls Tally/t.add(1)', 'reaches the action "remind"', 'has run the action "remind": no value', 'asks for the event "paid"', 'begins the sleep "grace" of 7 days',
    'waits for the first of "paid", "grace"', 'goes to disk', 'wakes, and runs from its top to where it was', 'the sleep "grace" is over',
  ]
  const lines = [...error.message.matchAll(/^ +flow\/a +(.*?)(  \(.*)?$/gm)].map(m => m[1])
  assert.deepEqual(lines, ['begins', ...round, ...round, 'ends with no value'], error.message)
  assert.doesNotMatch(error.message, /hint/)
})

test('neither going to disk nor a close runs a handler or logs, and the memory of the run is freed', async t => {
  const data = mkdtempSync(join(tmpdir(), 'pawl-'))
  t.after(() => pawl.close().then(() => rmSync(data, { recursive: true })))
  const logs = ['error', 'warn'].map(level => t.mock.method(console, level).mock)
  const [locals, handled] = [[], []]
  const flow = workflow('flow', async () => {
    const local = { attempt: pawl.current().attempt }
    locals.push(new WeakRef(local))
    try {
      await receive('paid')
      return local.attempt
    } finally {
      handled.push(local.attempt)
    }
  })
  process.env.PAWL_SUSPEND_AFTER = '0'
  pawl.connect({ engine: `local:${data}?durability=process` })
  await pawl.serve(flow)
  const run = await start(flow.ref('a'))
  setFlagsFromString('--expose-gc')
  const gc = runInNewContext('gc')
  do {
    assert.notEqual((await run.status()).status, 'done')
    await tick()
    gc()
  } while (!locals[0] || locals[0].deref())
  assert.deepEqual(handled, [])
  await offer(flow.ref('a'), 'paid', 1)
  assert.deepEqual([await run.result(), handled, locals.length, logs.map(log => log.callCount())], [1, [1], 2, [0, 0]])

  const second = await start(flow.ref('b'))
  while (!locals[2]) await second.status()
  await pawl.close(1)
  await tick()
  const lines = logs.flatMap(log => log.calls).filter(call => !/not all methods have ended in time/.test(call.arguments[0])) // of the engine
  assert.deepEqual([handled, lines], [[1], []])
})

test('an offer starts its run, a closed question passes its answer on, and a late sender learns of the end', () => {
  const flow = workflow('flow', async input => {
    const [paid, veto] = [await receive('paid'), receive('veto')]
    await any([veto, sleep('short', '1h')])
    await sleep('work', '1d')
    await veto.close()
    return [input, paid, await veto.catch(e => e instanceof Expired), await receive('veto')]
  })
  return explore([flow], async () => {
    const ref = flow.ref('a')
    assert.throws(() => offer(tally, 'paid', 1, { orStart: 1 }), /the run of a workflow/)
    for (const input of [7n, 8n]) await offer(ref, 'paid', 1, { key: 'first', orStart: input })
    await advance('2h')
    await pawl.answer(ref, 'veto', 2)
    assert.deepEqual(await ref(7n), [7n, 1, true, 2])
    await offer(ref, 'paid', 1, { key: 'first', unlessEnded: true })
    await assert.rejects(offer(ref, 'paid', 3, { unlessEnded: true }), { code: 'not_found' })
  }, { failures: 1 })
})
