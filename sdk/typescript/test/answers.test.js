// An answer is what its schema says. On the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { z } from 'zod'

const Approval = z.object({ ok: z.stringbool(), amount: z.number().refine(n => n > 0, 'must be positive'), by: z.string().default('nobody') })

const asked = Promise.withResolvers()

class Expense extends pawl.Actor {
  async submit() {
    const question = await pawl.ask('approval', null, { schema: Approval })
    asked.resolve()
    return [await question.wait(), pawl.label('tenant')]
  }
  async hurry(within) {
    return (await pawl.ask('now', null, { within })).wait()
  }
}

class Declared extends Expense {
  static input = { ended: z.string() }
  tidy() {
    pawl.defer(this.ended)
  }
  ended() {}
}

const booking = pawl.workflow('booking', async () => {
  const { at, cents } = await pawl.receive('booked', { schema: z.object({ at: z.coerce.date(), cents: z.coerce.bigint() }) })
  await pawl.sleep('later', '1ms')
  return [at.getUTCFullYear(), String(cents + 1n)]
})

const dir = mkdtempSync(join(tmpdir(), 'pawl'))

before(() => {
  pawl.connect({ engine: `local:${dir}?durability=process` })
  return pawl.serve(Expense, Declared, booking)
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('an answer is parsed, and a refused one leaves the question open', async () => {
  const expense = Expense.ref('a')
  const started = await pawl.withLabel('tenant', 't', () => pawl.start(expense.submit))
  await asked.promise
  await assert.rejects(pawl.answer(expense, 'approval', { ok: 'true', amount: -5 }), { code: 'bad_payload', message: /amount: must be positive/ })
  await pawl.answer(expense, 'approval', { ok: 'false', amount: 5 })
  assert.deepEqual(await started.result(), [{ ok: false, amount: 5, by: 'nobody' }, 't'])
})

test('receive coerces a date and a bigint', async () => {
  const started = await pawl.start(booking.ref('a'))
  await pawl.offer(booking.ref('a'), 'booked', { at: '2031-05-06T00:00:00Z', cents: '9007199254740993' })
  assert.deepEqual(await started.result(), [2031, '9007199254740994'])
})

test('a question without time expires at once', async () => {
  for (const within of [0, -1]) await assert.rejects(Expense.ref('hurry').hurry(within), { code: 'expired' })
})

test('a deferred method runs after a success, whatever its validator', () => explore([Declared], () => Declared.ref('a').tidy(), { failures: 0 }))
