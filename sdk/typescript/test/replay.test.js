// A replay takes the way that the run took.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { act, any, Failure, now, offer, receive, sleep } from 'pawl'
import { advance } from 'pawl/testing'
import { z } from 'zod'
import { charge, desk, gives, nap, paid, play } from './flows.js'

/** It also holds after a death, which would otherwise leave the action in doubt. */
class Declined extends Failure {
  static holdsForKey = true
}

const day = 86_400_000

const pays = (...debts) => async run => {
  await run.result()
  await advance()
  assert.deepEqual(paid().sort(), debts)
}

test('branches that sleep tell one actor once each', () => play(() => Promise.all([['ann', 8], ['bob', 2]].map(async ([to, days]) => {
  await nap(days)
  pawl.tell(desk.book, to)
})), pays('ann', 'bob')))

test('a list that branches fill keeps its order', () => play(async () => {
  const items = []
  await Promise.all([3, 1, 2].map(days => nap(days).then(() => items.push(days))))
  for (const item of items) {
    assert.equal(await act('closure', () => item), item)
    await nap()
  }
  return items
}, gives([1, 2, 3])))

test('a branch that a refusal has stopped stays stopped', () => play(async () => {
  const abort = new AbortController()
  const shipping = nap(2).then(() => abort.signal.aborted || charge('ship'))
  await Promise.all([shipping, nap().then(() => act('card', () => Promise.reject(new Declined())))]).catch(() => abort.abort())
  await nap(5)
}, pays()))

test('the winner of a race stays the winner', () => play(async () => {
  await charge(await Promise.race([receive('paid').then(() => 'ship'), nap().then(() => 'refund')]))
  await nap(5)
}, async (run, flow) => {
  await advance('2d')
  await offer(flow.ref('a'), 'paid', 1)
  await pays('refund')(run)
}))

test('offers that precede a timer count, and two open questions may share a name', () => play(async () => {
  const end = nap(2)
  await nap(3)
  const bids = await Promise.all([receive('bid'), receive('bid')])
  for (let first; (first = await any({ end, bid: receive('bid') })).name === 'bid';) bids.push(first.value)
  return bids.sort()
}, async (run, flow) => {
  for (const bid of [1, 2, 3, 4]) await offer(flow.ref('a'), 'bid', bid)
  await gives([1, 2, 3, 4])(run)
}))

test('calls side by side get their own results', () => play(async () => {
  const results = await Promise.all([1, 2, 3].map(n => desk.book(n)))
  await nap()
  return results
}, gives([1, 2, 3])))

test('a run that returns waits for the loser of a race', () => play(() => Promise.race([charge(1), desk.book(2)]), pays(1, 2)))

test('the order of a set or a map does not change the input of an action', () => {
  const items = [{ n: 1 }, { n: 2 }]
  return play(async () => {
    items.reverse()
    const size = await pawl.actOn('count', ([set]) => set.size, [new Set(items), new Map(items.map(item => [item, 0]))])
    await nap()
    return size
  }, gives(2))
})

test('an input and an answer stay as their schema has parsed them', () => {
  const schema = z.object({ at: z.number().refine(async at => at > pawl.outside(now)), token: z.number().default(Math.random) })
  return play(async input => {
    const answer = await receive('move', { schema })
    await charge([input.token, answer.token])
    await sleep('until', new Date(answer.at))
    return paid().length
  }, async (run, flow) => {
    await offer(flow.ref('a'), 'move', { at: +now() + 2 * day })
    await gives(1)(run)
  }, { input: schema, given: () => ({ at: +now() + day }) })
})

test('a deadline from now comes, and random values repeat', () => play(async () => {
  for (const deadline = +now() + 1.5 * day; now() < deadline; await nap()) await charge([now(), pawl.random(), pawl.uuid('order')])
}, async run => {
  await run.result()
  assert.equal(new Set(paid().flat().map(String)).size, 6)
  for (const [, number, id] of paid()) assert.ok(number >= 0 && number < 1 && z.uuidv4().parse(id))
}))

test('explore names the step whose input differs', () => {
  let attempts = 0
  return assert.rejects(play(() => charge(++attempts).then(() => nap()), run => run.result()), /^.*"charge"/)
})

test('a question or a patch without await is an error', async () => {
  for (const begin of [pawl.ask, receive, pawl.patched]) await assert.rejects(play(() => !!begin('approval'), run => run.result()), /^.*does not await/)
})

/** These have the form of the errors of the package stripe. */
class StripeError extends Error {
  static holdsForKey = true

  constructor(message, fields) {
    super(message)
    Object.assign(this, { type: new.target.name }, fields)
  }
}
class StripeCardError extends StripeError {}
class StripeConnectionError extends StripeError {}

class Late extends Declined {
  due = new Date(5)
}

function decline() {
  throw new StripeCardError('declined', { code: 'card_declined', cents: 5n, cause: new RangeError('limit'), response: { status: 402, config: { auth: 'secret' } } })
}

/** Checks the exception of an action in every attempt. */
const catches = (code, check, options) => play(async () => {
  check(await act('card', code).catch(e => e))
  await nap()
}, run => run.result(), options)

test('an exception keeps its class, fields and cause', () => catches(decline, e => {
  assert.ok(e instanceof StripeCardError && e instanceof Failure && e.cause instanceof RangeError && pawl.isRefusal(e))
  assert.deepEqual([e.message, e.code, e.cents, e.response, e.cause.message], ['declined', 'card_declined', 5n, { status: 402 }, 'limit'])
}, { errors: [StripeCardError] }))

test('an exception gets the nearest listed class the first time too', () =>
  catches(decline, e => assert.deepEqual([e.constructor, e.type], [StripeError, 'StripeCardError']), { errors: [StripeError] }))

test('a Failure keeps its cause and the types of its fields', () => catches(() => Promise.reject(new Late('late', { cause: new Late('first') })), e => {
  assert.ok(e instanceof Late && e.cause instanceof Late)
  assert.deepEqual([e.due, e.cause.message], [new Date(5), 'first'])
}))

test("Stripe's connection error is tried again", () => {
  let tries = 0
  return play(() => act('card', () => ++tries > 1 || Promise.reject(new StripeConnectionError('lost'))), gives(true))
})

test('hooks see each step once, and end without an error when the run goes to disk', async () => {
  const [begun, ended, replays] = [[], [], []]
  pawl.around(async ({ kind, name }, next) => {
    begun.push(`${kind} ${name}`)
    const result = await next()
    ended.push(`${kind} ${name}`)
    return result
  })
  await play(async () => {
    replays.push(pawl.replaying())
    await desk.book(1)
    await nap()
    assert.equal(pawl.replaying(), false)
  }, run => run.result(), { failures: 0 })
  assert.deepEqual(begun.filter(operation => operation.endsWith('book')), ['call book', 'method book', 'action book'])
  assert.deepEqual([ended.sort(), replays.slice(0, 2)], [begun.sort(), [false, true]])
})
