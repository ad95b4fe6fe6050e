// Actions with several arguments, and their undo functions.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'

class SoldOut extends pawl.Failure {}

async function play(step, ...others) {
  const flow = pawl.workflow('flow', step)
  let result
  const scenario = async () => {
    result = await flow.ref('a')().catch(e => (e instanceof SoldOut ? advance('1m') : Promise.reject(e))) // its undos then run
  }
  await explore([flow, ...others], scenario, { failures: 0 })
  return result
}

const resultOf = (code, ...rest) => play(() => pawl.actOn('pay', code, ...rest))

test('the key follows the arguments', async () => {
  const codes = [
    (first, second) => first === 1 && second === 2,
    (first, second, key) => second === 2 && key === pawl.actionKey(),
    (first = Math.max(0, 1), /* a, b */ second = ',)', idempotencyKey = '') => first === 1 && second === 2 && idempotencyKey === pawl.actionKey(),
    (...all) => all.length === 3 && all[2] === pawl.actionKey(),
  ]
  for (const code of codes) assert.equal(await resultOf(code, 1, 2, pawl.backoff({ attempts: 1 })), true)
})

test('arguments that do not fit are refused before the action', async () => {
  const paid = []
  await assert.rejects(resultOf((to, subject, body) => paid.push([to, subject, body]), 1, 2), /no value for the parameter body.*arguments\.test\.js:\d+/)
  await assert.rejects(resultOf((to, subject, cc) => paid.push([to, subject, cc]), 1, 2), /no value for the parameter cc/)
  await assert.rejects(resultOf((a, b, c, d) => paid.push([a, b, c, d]), 1, 2), /no value for the parameter c/)
  await assert.rejects(resultOf((cents, key) => paid.push([cents, key]), 1, 2), /argument 2 as the parameter key/)
  await assert.rejects(resultOf(cents => paid.push(cents), 1, { attempts: 2 }), /gets 2 arguments, but its function takes 1/)
  await assert.rejects(resultOf(Math.max, 1, pawl.readStep, 2), /after an option/)
  assert.deepEqual(paid, [])
})

test('undefined is an argument, unless it stands for no option', async () => {
  for (const code of [() => true, (cents, key) => !!key, (e, t) => !!t, (to, note, key) => note === undefined && !!key]) assert.equal(await resultOf(code, 1, undefined), true)
  assert.deepEqual(await resultOf((a, b, c) => [a, b, c], null, 1, undefined), [null, 1, undefined])
  await assert.rejects(resultOf((to, note) => [to, note], 1, undefined), /undefined is meant for the parameter note/)
})

test('each attempt gets its own copies', async () => {
  let attempts = 0
  const add = (first, second) => {
    if (second.push(first) && ++attempts < 2) throw new Error('busy')
    return second
  }
  assert.deepEqual(await resultOf(add, 1, []), [1])
})

test('an undo function gets the arguments, the key and the result', async () => {
  for (const given of [['ann', new Date(5)], ['ann', 2], [['ann', 2]]]) {
    const seen = []
    const unbook = pawl.undoFunction('unbook', (...all) => void seen.push(all))
    const book = (...all) => seen.push([...all, 1])
    await play(async () => {
      await pawl.actOn('book', book, ...given, pawl.undo(unbook))
      throw new SoldOut()
    }, unbook)
    assert.deepEqual(seen, [[...given, seen[0].at(-2), 1], seen[0]])
  }
})

test('an undo function for other arguments is refused before the action', async () => {
  const paid = []
  for (const [code, ...given] of [[(input, key) => [input, key], 1, 2], [(account, cents, key) => [account, cents, key], 1]]) {
    const refund = pawl.undoFunction('refund', code)
    await assert.rejects(play(() => pawl.actOn('pay', (...all) => paid.push(all), ...given, pawl.undo(refund)), refund), /the undo function refund/)
  }
  assert.deepEqual(paid, [])
})
