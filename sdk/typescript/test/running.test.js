// Methods that wait, and their mistakes, on the real engine.

import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { get } from 'node:http'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { after, before, test } from 'node:test'
import { setImmediate as tick } from 'node:timers/promises'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'

const { act } = pawl

/** Runs functions of the test as its methods. */
class Box extends pawl.Actor {
  static readOnly = ['peek']
  n = 0
  list = []

  run(index) {
    return scripts[index](this)
  }
  peek() {
    return [this.n, this.list]
  }
  add(n) {
    return (this.n += n)
  }
}

const scripts = []
const inside = (id, script) => Box.ref(id).run(scripts.push(script) - 1)
const dir = mkdtempSync(join(tmpdir(), 'pawl'))

before(() => {
  pawl.connect({ engine: `local:${dir}?durability=process`, runs: 4 })
  return pawl.serve(Box)
})
after(() => pawl.close('1ms').then(() => rmSync(dir, { recursive: true })))

test('actions that wait for their next try stop no other call', async () => {
  const tried = []
  const down = scripts.push(box => act(box, 'a', key => tried.push(key) && Promise.reject(pawl.retry('503', '1h')))) - 1
  await Promise.all([...'abcdefgh'].map(id => pawl.start(Box.ref(`down ${id}`).run, down)))
  assert.equal(await inside('quiet', () => 1), 1)
  assert.deepEqual(await Box.ref('down a').peek(), [0, []])
  while (tried.length < 8) await tick()
})

test('a method ends only after its calls, and the code that awaits them', async () => {
  await inside('waits', async box => [1, 2].forEach(async n => box.list.push(await Box.ref(`callee ${n}`).add(n))))
  assert.deepEqual((await Box.ref('waits').peek())[1].sort(), [1, 2])
  assert.equal(await inside('waits', () => Promise.race([Box.ref('callee 1').add(1), tick().then(() => 2)])), 2)
  assert.equal(await inside('waits', () => pawl.ask('never').then(q => Promise.race([q.wait(), tick().then(() => 'late')]))), 'late')
})

test('a busy method names the place of a missing await from its second mistake on', async () => {
  const forgets = box => void act(box, 'forgotten', () => 1, pawl.readStep)
  await inside('busy', box => Promise.all(Array.from({ length: 1001 }, (_, i) => act(box, `a${i}`, () => i))))
  await assert.rejects(inside('busy', forgets), error => /does not await the action "forgotten"/.test(error.message) && !/running.test.js/.test(error.message))
  await assert.rejects(inside('busy', forgets), /does not await the action "forgotten".*running.test.js:\d+/)
})

test('an action that changes a field fails its method', async () => {
  for (const script of [
    box => act(box, 'a', () => void box.n++),
    box => act(box, 'a', () => void box.n++).catch(() => {}),
    box => act(box, 'a', () => void (box.more = 1)),
    (box, { list } = box) => act(box, 'a', () => tick().then(() => list.push(1))),
    box => Promise.all(['a', 'b'].map(name => act(box, name, () => tick().then(() => box.list.push(name))))),
  ]) {
    const id = `acting ${scripts.length}` // a parked method holds its actor
    await assert.rejects(inside(id, script), /the action "[ab]" changes Box\.\w+/)
    assert.deepEqual(await Box.ref(id).peek(), [0, []])
  }
})

test('a method changes its fields beside its actions', async () => {
  const events = new EventEmitter()
  await inside('beside', async box => {
    const { list } = box
    const begun = once(events, 'begun')
    const slow = act(box, 'slow', async () => {
      events.emit('begun')
      await once(events, 'done')
    })
    await Promise.all([slow, begun.then(async () => {
      box.list.push(1)
      list.push(await act(box, 'quick', () => 2))
      events.emit('done')
    })])
  })
  assert.deepEqual(await Box.ref('beside').peek(), [0, [1, 2]])
})

test('an assignment by a timer is refused, also while another method runs, and a change in place is dropped', async t => {
  const logged = t.mock.method(console, 'error', () => {})
  const events = new EventEmitter()
  const timer = change => inside('timer', box => void once(events, 'due').then(() => setTimeout(() => events.emit('fired', Promise.try(change, box).catch(e => e)))))
  const fire = () => events.emit('due') && once(events, 'fired').then(([outcome]) => outcome)
  await timer(box => box.list.push(1))
  await fire()
  await timer(box => box.n++)
  assert.match(await inside('timer', () => fire().then(String)), /Box.n is changed after the end of Box.run \(\S*running.test.js/)
  assert.deepEqual(await Box.ref('timer').peek(), [0, []])
  assert.match(logged.mock.calls.map(call => call.arguments).join(), /Box.list was changed while no method ran/)
})

test('an assignment by code that belongs to no method is refused', async t => {
  t.mock.method(console, 'error', () => {})
  let kept
  await inside('kept', box => void (kept = box))
  assert.throws(() => kept.n++, { code: 'not_in_method' })
  assert.equal(kept.n, 0)
})

test('a method changes a field in the callback of a connection that an earlier one has opened', async t => {
  const server = createServer(socket => socket.pipe(socket)).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  let socket
  await inside('socket', () => void (socket = connect(server.address().port, '127.0.0.1')))
  await inside('socket', box => new Promise(resolve => socket.once('data', () => resolve(box.n++)).end('x')))
  assert.deepEqual(await Box.ref('socket').peek(), [1, []])
})

test('a server that closes before or in its answer is an error of the network', async t => {
  const head = 'HTTP/1.1 200 OK\r\nConnection: close\r\n'
  const answers = []
  const server = createServer(socket => socket.on('error', () => {}).once('data', () => socket.end(answers.shift()))).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  const url = `http://127.0.0.1:${server.address().port}`
  for (const client of [() => fetch(url).then(r => r.text()), () => once(get(url), 'response').then(([r]) => text(r))]) {
    for (const cut of ['', 'HTTP/1.1 200 OK\r\nCont', `${head}Content-Length: 9\r\n\r\no`, 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\no']) {
      answers.push(cut, `${head}Content-Length: 2\r\n\r\nok`)
      assert.equal(await inside('client', box => act(box, 'get', client)), 'ok')
    }
  }
})

test('explore ends if an action calls from outside', async () => {
  const key = () => pawl.start(Box.ref('b').add, 1, { key: 'k' }).then(started => started.result())
  const report = await explore([Box], async () => assert.equal(await inside('a', box => act(box, 'a', () => pawl.outside(key))), 1), { failures: 1 })
  assert.ok(report.complete && report.runs > 5)
})
