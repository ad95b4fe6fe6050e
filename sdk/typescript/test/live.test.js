// Logs and their readers on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

let speak

class Talk extends pawl.Actor {
  static readOnly = ['size']
  static was = { messages: 'said' }
  messages = pawl.log()

  add(n) {
    for (let i = 0; i < n; i++) this.messages.append(new Date(i))
    return this.messages.last(300)
  }
  keep(n) {
    this.messages.trim(n)
  }
  size() {
    return this.messages.length()
  }
  async answer() {
    this.messages.append(await pawl.act(this, 'reply', () => speak(this.messages)))
  }
}

const dir = mkdtempSync(join(tmpdir(), 'pawl-'))
before(() => (pawl.connect({ engine: `local:${dir}?durability=process` }), pawl.serve(Talk)))
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

const pull = stream => stream[Symbol.asyncIterator]()

test('a log keeps its values and positions', async () => {
  const talk = Talk.ref('values')
  assert.deepEqual(await talk.add(400), Array.from({ length: 300 }, (_, i) => new Date(100 + i)))
  const all = pull(pawl.follow(talk.messages))
  const { cursor, ...first } = (await all.next()).value
  assert.deepEqual(first, { kind: 'entry', position: 1, value: new Date(0) })
  await all.return()
  await talk.keep(1)
  const rest = pull(pawl.follow(talk.messages, cursor))
  assert.deepEqual([(await rest.next()).value.kind, (await rest.next()).value.position], ['gap', 400])
  const waiting = rest.next()
  await rest.return()
  assert.equal((await waiting).done, true)
  assert.deepEqual(await pawl.check([Talk]), [])
  assert.throws(() => pawl.follow(talk.size), /needs a log/)
})

test('the text of a failed try is reset, and its timer shows nothing', async () => {
  const talk = Talk.ref('tries')
  const updates = pull(pawl.follow(talk.messages))
  const sizes = pull(pawl.watch(talk.size))
  assert.equal((await sizes.next()).value, 0)
  const gates = [0, 1].map(() => {
    let open
    return Object.assign(new Promise(resolve => (open = resolve)), { open })
  })
  let late
  speak = async log => {
    if (late) {
      late()
      await new Promise(setImmediate)
      log.preview('new')
      return gates[1].then(() => 'new')
    }
    void new Promise(resolve => (late = resolve)).then(() => log.preview('zombie'))
    log.preview('old')
    await gates[0]
    throw pawl.retry('busy', 0)
  }
  const answered = talk.answer()
  const next = async () => updates.next().then(({ value: u }) => u.text ?? u.reason ?? `${u.position}=${u.value}`)
  assert.equal(await next(), 'old')
  gates[0].open()
  assert.deepEqual([await next(), await next()], ['retry', 'new'])
  gates[1].open()
  assert.deepEqual([await next(), await next(), (await sizes.next()).value], ['1=new', 'ended', 1])
  await Promise.all([answered, updates.return(), sizes.return()])
})

test('a preview may end inside a character', async () => {
  const talk = Talk.ref('halves')
  let resolve
  const promise = new Promise(open => (resolve = open))
  speak = log => ('🙂!'.split('').forEach(half => log.preview(half)), promise)
  const answered = talk.answer()
  let text = ''
  for await (const u of pawl.follow(talk.messages)) if ((text += u.text).endsWith('!')) break
  resolve('')
  await answered
  assert.equal(text, '🙂!')
})

test('server-sent events, for Node and as a Response', async () => {
  const talk = Talk.ref('events')
  await talk.add(1)
  let served
  const server = createServer((_, res) => (served = pawl.sse(pawl.follow(talk.messages), res))).listen(0, '127.0.0.1')
  await once(server, 'listening')
  for (const response of [await fetch(`http://127.0.0.1:${server.address().port}`), pawl.sse(pawl.follow(talk.messages))]) {
    assert.equal(response.headers.get('content-type'), 'text/event-stream')
    let text = ''
    for await (const chunk of response.body) if ((text += Buffer.from(chunk)).endsWith('}\n\n')) break
    assert.match(text, /^retry: 1000\n\nid: (\S+)\ndata: {"kind":"entry","cursor":"\1","position":1,"value":"1970-01-01T00:00:00.000Z"}\n\n$/)
  }
  await served
  server.close()
})

test('a reader ends with the log, whenever the process dies', async () => {
  let tries = 0
  speak = log => (log.preview(String(++tries)), tries)
  const report = await explore([Talk], async () => {
    const talk = Talk.ref('t')
    const entries = []
    let shown = ''
    await pawl.start(talk.answer)
    await pawl.start(talk.answer)
    for await (const u of pawl.follow(talk.messages)) {
      assert.ok(u.kind !== 'preview' || !shown, 'the text of two tries')
      if (u.kind === 'entry') entries.push(u.value)
      else shown = u.text ?? ''
      if (entries.length === 2 && !shown) break
    }
    assert.deepEqual(entries, await talk.add(0))
  }, { failures: 1 })
  assert.ok(report.runs > 5)
})
