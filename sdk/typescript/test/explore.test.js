import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, Actor, answer, ask, Failure, limit, now, once, retry, schedule, start, undo, undoneId } from 'pawl'
import { advance, explore } from 'pawl/testing'

let bank

class Stock extends Actor {
  left = 3
  take(n) {
    return (this.left -= n)
  }
}

const stock = Stock.ref('s')

class Order extends Actor {
  async takeOne() {
    await (await start(stock.take, 1)).result()
  }
  async place() {
    await Promise.all([once('take', stock.take, 1, undo(stock.take, -1)), act(this, 'charge', key => void bank.add(key), undo(this.refund))])
    return this.inquire()
  }
  async inquire() {
    const question = await ask('ok', null, { within: '30d' })
    if (!(await question.wait().catch(e => Promise.reject(new Failure(e.code))))) throw new Failure('refused')
  }
  refund() {
    bank.delete(undoneId())
  }
  count() {
    return act(this, 'count', () => ++bank)
  }
  note() {
    bank.push(now())
  }
  patient() {
    return act(this, 'try', () => bank.push(now()) < 3 && Promise.reject(retry('down', '1h')))
  }
  async stuck() {
    await (await ask('ok')).wait()
  }
  broken() {
    throw new RangeError('oops')
  }
}

const classes = [Order, Stock]
const order = Order.ref('o')

test('no retry repeats a start', async () => {
  await explore(classes, async () => assert.equal(await order.takeOne().then(() => stock.take(0)), 2))
})

test('a mistake that needs two deaths is found with pairs only', async () => {
  const scenario = async () => {
    bank = 0
    assert.ok((await order.count()) < 3)
  }
  assert.equal((await explore(classes, scenario, { failures: 1 })).complete, true)
  assert.deepEqual(await explore(classes, scenario, { runs: 2 }), { runs: 2, complete: false })
  await assert.rejects(explore(classes, scenario), /with 2 deaths.*runs the action "count" again/s)
})

test('a saga is taken back exactly once after a month, whatever dies', async () => {
  const report = await explore(classes, async () => {
    bank = new Set()
    await assert.rejects(order.place(), /expired/)
    await advance()
    assert.deepEqual([bank.size, await stock.take(0)], [0, 3])
  })
  assert.ok(report.complete && report.runs > 100)
})

test('an answer counts once', () => explore(classes, async () => {
  bank = new Set()
  const placed = await start(order.place)
  await advance('1d')
  await answer(order, 'ok', true)
  await placed.result()
  assert.deepEqual([bank.size, await stock.take(0)], [1, 2])
}, { failures: 1 }))

test('a refusal of a started invocation is its result, and needs no operator', () => explore(classes, async () => {
  await assert.rejects((await start(order.inquire)).result(), /expired/)
}, { failures: 1 }))

test('cron and retries run on virtual time', () => explore(classes, async () => {
  bank = []
  await schedule('nightly', { cron: '0 2 * * *', zone: 'Asia/Tokyo' }, order.note)
  await advance('3d')
  assert.deepEqual([...new Set(bank.map(Number))].map(t => t % 86400_000), Array(3).fill(17 * 3600_000))
  bank = []
  const began = now()
  await order.patient()
  assert.ok(now() - began >= 3600_000)
}, { failures: 1 }))

class Report extends Actor {
  static limits = { write: limit('reports', { atOnce: 1 }) }
  async write(next) {
    await act(this, 'ask', () => bank.push(now()) > 1 || Promise.reject(retry('down')), limit('model', { atOnce: 1, rate: 1, per: '1h' }))
    if (next) await Report.ref(next).write()
  }
}

test('a rate holds over retries and deaths, and a limited method can call another', () => explore([Report], async () => {
  bank = []
  await Report.ref('a').write('b')
  assert.ok(bank.length >= 3 && bank.slice(1).every((t, i) => t - bank[i] >= 3600_000), String(bank))
}, { failures: 1 }))

test('a scenario that is stuck, a parked tell and a refused type fail', async () => {
  await assert.rejects(explore(classes, () => order.stuck()), /does not end.*asks "ok"/s)
  await assert.rejects(explore(classes, () => start(order.broken)), /Order\/o.broken is parked.*oops.*explore.test.js/s)
  await assert.rejects(explore([class Twin extends Actor { a_b() {} aB() {} }], () => {}), /are one name/)
})
