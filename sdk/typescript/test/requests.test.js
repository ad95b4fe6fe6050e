// Requests between runs, and the ends of requests, on virtual time.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { actOn, cancelRun, Expired, receive, refuseRequests, request, sleep, start, tail, undo, undoFunction, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { z } from 'zod'

const effects = new Map()
const effect = (name, key) => void effects.set(key, name)
const putBack = undoFunction('putBack', (_item, key) => effect('put back', `undo ${key}`))
const stock = workflow('stock', async closed => {
  await sleep('closed', closed)
  const reserve = receive('reserve')
  const item = await reserve
  await sleep('fetch', '1h')
  await actOn('reserve', (_item, key) => effect('reserve', key), item)
  await reserve.reply(`a ${item}`)
})
const forms = {
  step: item => request(stock.ref('a'), 'reserve', item, { undo: undo(putBack) }),
  action: item => actOn('ask', (_item, key) => request(stock.ref('a'), 'reserve', item, { key }), item, undo(putBack)),
}

for (const [form, reserve] of Object.entries(forms)) {
  const purchase = workflow(`purchase-${form}`, async item => {
    const reply = await reserve(item)
    await sleep('pack', '1s')
    return reply
  })
  const shop = (closed, scenario) => explore([stock, purchase, putBack], async () => {
    effects.clear()
    await start(stock.ref('a'), closed)
    const run = await start(purchase.ref('p'), 'lamp')
    await advance('30m')
    await scenario(run)
  }, { failures: 0 })
  const canceled = async run => {
    await cancelRun(purchase.ref('p'))
    await advance('2d')
    await assert.rejects(run.result(), { code: 'canceled' })
    return [...effects.values()]
  }

  test(`${form}: a run gets the reply of another run`, () => shop('1m', async run => assert.equal(await run.result(), 'a lamp')))

  test(`${form}: a cancel withdraws the request`, () => shop('1d', async run => assert.ok(!(await canceled(run)).includes('reserve'))))

  test(`${form}: the undo follows a received request`, () => shop('1m', async run => assert.deepEqual(await canceled(run), ['reserve', 'put back'])))
}

test('the timeout of a step withdraws its request', () => {
  const hasty = workflow('hasty', () => request(stock.ref('a'), 'reserve', 'lamp', { timeout: '1h' }).catch(e => e instanceof Expired))
  return explore([stock, hasty], async () => {
    effects.clear()
    await start(stock.ref('a'), '1d')
    assert.equal(await hasty.ref('h')(), true)
    await advance('2d')
    assert.equal(effects.size, 0)
  }, { failures: 1 })
})

test('a schema rejects a request or a start, and a run refuses a name', () => {
  const seats = z.array(z.number()).refine(list => list.length > 0, 'no seats')
  const show = workflow('show', async (sold, id) => {
    if (sold > 0) return await refuseRequests('book').then(() => sleep('tour', '365d'))
    const book = receive('book', { schema: seats })
    const booked = await book.catch(() => [])
    if (booked.length > 0) await book.reply('booked')
    return tail(show.ref(id), booked.length)
  }, { input: z.number().refine(n => n >= 0, 'below zero') })
  return explore([show], async () => {
    const ref = show.ref('a')
    await assert.rejects(ref(-1), { code: 'bad_payload', message: /below zero/ })
    await assert.rejects(request(ref, 'book', [], { orStart: 0 }), { code: 'bad_payload', message: /no seats/ })
    assert.equal(await request(ref, 'book', [7]), 'booked')
    await assert.rejects(request(ref, 'book', [8]), { code: 'not_found', message: /refuses/ })
    await cancelRun(ref)
  }, { failures: 0 })
})
