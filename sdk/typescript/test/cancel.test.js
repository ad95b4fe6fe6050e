import assert from 'node:assert/strict'
import { test } from 'node:test'
import { act, Actor, ask, cancel, defer, now, start, tail } from 'pawl'
import { advance, explore } from 'pawl/testing'

class Chat extends Actor {
  said = []
  send(prompt) {
    defer(this.ended)
    return tail(this.think, prompt)
  }
  async think(prompt) {
    if (prompt === 'ask') return (await ask('ok', null)).wait()
    this.said.push(await act(this, 'reply', () => 'reply'))
  }
  ended({ error }) {
    this.said.push(error?.code ?? 'ended')
  }
  show() {
    return this.said.join(' ')
  }
}

const chat = Chat.ref('c')

test('a deferred method runs once, with a cancel and a death at every point', async () => {
  const seen = new Set()
  await explore([Chat], async () => {
    await (await start(chat.send, 'hi')).result().catch(() => {})
    seen.add(await chat.show())
  }, { failures: 1, cancels: 1 })
  seen.delete('') // it had not begun
  assert.deepEqual(seen, new Set(['reply ended', 'canceled']))
})

test('a cancel by actor ends the wait for an answer', () => explore([Chat], async () => {
  const turn = await start(chat.send, 'ask')
  await advance('1m')
  assert.equal((await turn.status()).method, 'think')
  await cancel(chat, 'stopped')
  await assert.rejects(turn.result(), /stopped/)
  assert.deepEqual([(await turn.status()).status, await chat.show()], ['canceled', 'canceled'])
}, { failures: 1 }))

test('so does a deadline', () => explore([Chat], async () => {
  const began = now()
  await assert.rejects((await start(chat.send, 'ask', { within: '5m' })).result(), /deadline/)
  assert.deepEqual([Math.floor((now() - began) / 60_000), await chat.show()], [5, 'canceled']) // a restart takes a second
}, { failures: 1 }))
