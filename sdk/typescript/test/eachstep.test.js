// explore replays a run after each step.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

class Counter extends pawl.Actor {
  sum = 0
  add(n) {
    return (this.sum += n)
  }
}
const counter = Counter.ref('c')
const echo = value => pawl.actOn('echo', given => given, value)

function play(code, options = { failures: 0 }, check = () => {}) {
  const flow = pawl.workflow('flow', code)
  return explore([flow, Counter], async () => check(await flow.ref('a')()), options)
}

const lastSteps = {
  action: echo,
  call: n => counter.add(n),
  tell: n => pawl.tell(counter.add, n),
  branches: n => Promise.all([echo(-1), echo(n)]),
}
for (const [kind, step] of Object.entries(lastSteps)) {
  test(`an input that changes differs without a death: ${kind}`, async () => {
    let passes = 0
    await assert.rejects(play(async () => void (await step(++passes))), /run 1, without any death[^]*nondeterministic replay[^]*from its top after each step/)
  })
}

test('each step happens once, and the timeline reads as one pass', async () => {
  const seen = []
  const code = async () => {
    seen.push('top')
    await pawl.act('a', () => seen.push('a'))
    await counter.add(1)
    await Promise.all(['b', 'c'].map(name => pawl.act(name, () => seen.push(name))))
    pawl.tell(counter.add, 1)
  }
  const { message } = await play(code, undefined, async () => assert.fail(`sum ${await counter.add(0)}`)).catch(e => e)
  assert.deepEqual(seen.filter(what => what !== 'top'), ['a', 'b', 'c'])
  assert.deepEqual(seen.slice(0, 5), ['top', 'a', 'top', 'top', 'b'])
  assert.match(message, /sum 2/)
  assert.doesNotMatch(message, /goes to disk|wakes|begins again/)
  assert.equal(message.match(/flow\/a +ends/g).length, 1)
})

test('the replays add no schedule', async () => {
  const { runs } = await play(async () => [await echo(1), await echo(2), await echo(3)], { failures: 1 })
  assert.equal(runs, 1 + 1 + 3 * 3 + 2) // no death; the call; the actions; the end
})

test('a long run is replayed after its first steps, and before its end', async () => {
  let passes = 0
  await play(async () => {
    passes++
    for (let i = 0; i < 100; i++) await echo(i)
  })
  assert.equal(passes, 1 + 32 + 1)
})
