// An answer is what its schema says. On the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { z } from 'zod'

const Approval = z.object({ ok: z.stringbool(), amount: z.number().refine(n => n > 0, 'must be positive'), by: z.string().default('nobody') })

class Expense extends pawl.Actor {
  async submit(how) {
    const question = await pawl.ask('approval', null, { schema: Approval })
    if (how === 'all') return pawl.onAll([question], this.counted)
    return pawl.onAnswer(question, this.decided)
  }
  decided({ value }) {
    return [value, pawl.label('tenant')]
  }
  counted([answer]) {
    return this.decided(answer)
  }
  async hurry(within) {
    return (await pawl.ask('now', null, { within })).wait()
  }
  ping() {}
}

class Declared extends Expense {
  static input = { decided: Approval, counted: Approval, ended: z.string() }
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

async function approve(type, how) {
  const expense = type.ref(how)
  const started = await pawl.withLabel('tenant', 't', () => pawl.start(expense.submit, how))
  await expense.ping()
  await assert.rejects(pawl.answer(expense, 'approval', { ok: 'true', amount: -5 }), { code: 'bad_payload', message: /amount: must be positive/ })
  await pawl.answer(expense, 'approval', { ok: 'false', amount: 5 })
  assert.deepEqual(await started.result(), [{ ok: false, amount: 5, by: 'nobody' }, 't'])
}

test('an answer is parsed, and a refused one leaves the question open', async () => {
  for (const how of ['one', 'all']) await approve(Declared, how)
})

test('a schema that would be lost with its process is refused', async () => {
  for (const how of ['one', 'all']) await assert.rejects(Expense.ref(how).submit(how), /declare static input = \{ (decided|counted): schema \}/)
})

test('receive coerces a date and a bigint', async () => {
  const started = await pawl.start(booking.ref('a'))
  await pawl.offer(booking.ref('a'), 'booked', { at: '2031-05-06T00:00:00Z', cents: '9007199254740993' })
  assert.deepEqual(await started.result(), [2031, '9007199254740994'])
})

test('explore refuses a schema that would be lost with its process', async () => {
  await explore([Declared], () => approve(Declared, 'one'), { failures: 0 })
  await assert.rejects(explore([Expense], () => Expense.ref('a').submit('one'), { failures: 0 }), /is lost when the process ends/)
})

test('after a restart, an answer is parsed by the declared schema', () => {
  const run = deed => {
    const input = `import * as pawl from 'pawl'; import { z } from 'zod'
      const schema = z.stringbool().refine(ok => !ok)
      class Expense extends pawl.Actor {
        static input = { decided: schema }
        async submit() { return pawl.onAnswer(await pawl.ask('ok', null, { schema }), this.decided) }
        decided({ value }) { return value ? 'approved' : 'refused' }
        ping() {}
      }
      await pawl.serve(Expense)
      const expense = Expense.ref('a'), started = await pawl.start(expense.submit, undefined, { key: 'k' })
      await expense.ping()
      ${deed}
      await pawl.close()`
    const options = { input, encoding: 'utf8', cwd: fileURLToPath(new URL('..', import.meta.url)), env: { ...process.env, PAWL_ENGINE: join(dir, 'restart') } }
    return spawnSync(process.execPath, ['--input-type=module'], options).stdout
  }
  const answer = text => `await pawl.answer(expense, 'ok', '${text}').catch(e => console.log(e.code));`
  const result = 'console.log(await started.result().catch(e => e.code))'
  run('')
  assert.equal(run(answer('true') + answer('false') + result), 'bad_payload\nrefused\n')
})

test('an answer that was stored with the label of a lost schema parks, unless its method declares a schema', async () => {
  class Labeled extends pawl.Actor {
    static input = { parsed: z.stringbool() }
    async submit(next) {
      const question = await pawl.ask('ok')
      return pawl.withLabel('pawl.schema', 'lost', () => pawl.onAnswer(question, this[next]))
    }
    parsed({ value }) {
      return [value, pawl.label('pawl.schema') ?? 'no label']
    }
    unparsed() {}
    ping() {}
  }
  await pawl.serve(Labeled)
  const resultOf = async next => {
    const started = await pawl.start(Labeled.ref(next).submit, next)
    await Labeled.ref(next).ping()
    await pawl.answer(Labeled.ref(next), 'ok', 'false')
    return started.result()
  }
  assert.deepEqual(await resultOf('parsed'), [false, 'no label'])
  await assert.rejects(resultOf('unparsed'), { code: 'parked', message: /was lost with its process/ })
})

test('a question without time expires at once', async () => {
  for (const within of [0, -1]) await assert.rejects(Expense.ref('hurry').hurry(within), { code: 'expired' })
})

test('a deferred method runs after a success, whatever its validator', () => explore([Declared], () => Declared.ref('a').tidy(), { failures: 0 }))
