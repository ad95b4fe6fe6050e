// The checks of explore that concern money: lost answers, and the losers of a race.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, Actor, any, backoff, delegate, isRefusal, keepStep, outcomeUnknown, retry, start, undo, undoneId, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'

let charges, refunded
const standing = () => [...charges].filter(([key]) => !refunded.has(key)).map(([, card]) => card).join(' ')
const charge = (key, card) => (charges.set(key, card), card)

class Order extends Actor {
  async pay(how) {
    try {
      return await act(this, 'first', key => charge(how === 'keyless' ? charges.size : key, 'first'), undo(this.refund), ...(how === 'hasty' ? [keepStep] : []))
    } catch (e) {
      if (how !== 'hasty' && !isRefusal(e)) throw e
      return act(this, 'second', key => charge(key, 'second'), undo(this.refund))
    }
  }
  async refund() {
    const undone = undoneId()
    await act(this, 'refund', () => void refunded.add(undone))
  }
  impatient() {
    return act(this, 'ping', () => { throw retry('busy') }, backoff({ attempts: 2, first: '1h', max: '1m' }))
  }
  echo(text) {
    return text
  }
}

class Hotel extends Actor {
  rooms = 0
  book() { this.rooms++ }
  release() { this.rooms-- }
  booked() { return this.rooms }
}

const race = workflow('race', async ids => (await any(ids.map(id => delegate(id, Hotel.ref(id).book, undefined, { undo: undo(Hotel.ref(id).release) })))).name)

const order = Order.ref('1')
let doubts = 0

const paysOnce = how => async () => {
  ;[charges, refunded] = [new Map(), new Set()]
  const card = await order.pay(how).catch(e => (assert.ok(outcomeUnknown(e), e), doubts++, ''))
  await advance('1m')
  assert.equal(standing(), card, `${standing()} stand`)
}

for (const [how, report] of [['keyless', /first first stand.*answer is lost/s], ['hasty', /first second stand.*"first" fails with a declared error/s]]) {
  test(`a lost answer shows a ${how} payment`, async () => {
    await explore([Order], paysOnce(how), { failures: 0 })
    const { message } = await explore([Order], paysOnce(how), { failures: 0, lostAnswers: 1 }).catch(e => e)
    assert.match(message, report)
    await assert.rejects(explore([Order], paysOnce(how), { schedule: JSON.parse(/\[\d+\]$/.exec(message)[0]) }), report)
  })
}

test('a careful payment survives lost answers and a death', async () => {
  assert.ok((await explore([Order], paysOnce('careful'), { failures: 1, lostAnswers: 2 })).complete)
  assert.ok(doubts > 0)
})

test('an invocation that nobody waits for may end in doubt, with a cancel too', () => explore([Order], async () => {
  ;[charges, refunded] = [new Map(), new Set()]
  const payment = await start(order.pay, 'careful')
  await advance('1m')
  assert.equal(standing(), await payment.result().catch(() => ''))
}, { failures: 0, cancels: 1, lostAnswers: 1 }))

test('lost answers need an action', () => assert.rejects(explore([Order], () => order.echo(''), { lostAnswers: 1 }), /nothing to lose/))

test('a maximum below the first wait fails', () => explore([Order], () => assert.rejects(order.impatient(), /maximum of 1m0s is below/), { failures: 0 }))

test('records are as large as in production', () => explore([Order], async () => {
  const text = 'x'.repeat(1 << 20)
  assert.ok((await order.echo(text)) === text)
}, { failures: 1 }))

test('the losers of a race are undone', () => explore([Hotel, race], async () => {
  const ids = ['x', 'y', 'z']
  const winner = await race.ref('trip')(ids)
  await advance('1m')
  for (const id of ids) assert.equal(await Hotel.ref(id).booked(), id === winner ? 1 : 0)
}, { failures: 0 }))
