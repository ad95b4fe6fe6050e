// The package on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

/** Runs functions of the test as its methods. */
class Box extends pawl.Actor {
  static readOnly = ['peek']
  list = []
  tags = new Set()
  big = 0n
  seats = pawl.map()

  run(index) {
    return scripts[index](this)
  }
  peek() {
    return this.list
  }
  push(item) {
    return this.list.push(item)
  }
}

const scripts = []
const inside = (id, script) => Box.ref(id).run(scripts.push(script) - 1)
const dir = mkdtempSync(join(tmpdir(), 'pawl'))
const restart = () => pawl.close().then(() => pawl.serve(Box))

before(() => {
  pawl.connect({ engine: `local:${dir}?durability=process`, runs: 2 })
  return pawl.serve(Box)
})
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

test('the process is ready from serve to the beginning of close', async () => {
  assert.equal(pawl.ready(), true)
  const closed = pawl.close()
  assert.equal(pawl.ready(), false)
  await closed
  await pawl.start(Box.ref('ready').push, 1) // connects again, and hosts nothing
  assert.equal(pawl.ready(), false)
  const served = pawl.serve(Box)
  assert.equal(pawl.ready(), false)
  await served
  assert.equal(pawl.ready(), true)
})

test('requests for one actor keep their order without await', async () => {
  const numbers = [...Array(500).keys()]
  await Promise.all(numbers.map(n => (n % 2 ? Box.ref('order').push(n) : pawl.start(Box.ref('order').push, n))))
  assert.deepEqual(await Box.ref('order').peek(), numbers)
})

test('actors are found by a renamed field, by a time and by null', async () => {
  class Ticket extends pawl.Actor {
    static indexes = ['owner', 'due']
    static was = { owner: 'user' }
    owner = null
    due = new Date(0)
    open(n) {
      Object.assign(this, { owner: n % 2 ? 'ann' : null, due: new Date(n + 1) })
    }
  }
  const ids = async (...search) => {
    const all = []
    for await (const { id } of pawl.find(Ticket, ...search)) all.push(id)
    return all
  }
  await pawl.serve(Ticket)
  await Promise.all([...Array(251).keys()].map(n => Ticket.ref(`${n}`).open(n)))
  assert.deepEqual([...(await pawl.count(Ticket, 'owner'))], [[null, 126], ['ann', 125]])
  assert.equal((await ids('owner', null)).length, 126)
  assert.deepEqual(await inside('finder', () => ids('due', { from: new Date(10), to: new Date(12) })), ['9', '10'])
  await assert.rejects(ids('user', 1), { code: 'not_found' })
})

test('fields keep their types over a restart, also those that a method creates or deletes', async () => {
  await inside('types', box => void Object.assign(box, { tags: new Set(['a']), big: 2n ** 70n, extra: 1, gone: 1 }))
  await inside('types', box => delete box.gone)
  await restart()
  await inside('types', box => assert.deepEqual({ ...box }, { list: [], tags: new Set(['a']), big: 2n ** 70n, extra: 1 }))
})

test('a first value that is drawn at random stays', async () => {
  class Drawn extends pawl.Actor {
    value = Math.random()
    get() { return this.value }
  }
  const get = () => pawl.serve(Drawn).then(() => Drawn.ref('a').get())
  assert.equal(await get(), await restart().then(get))
})

test('calls side by side come back, and those that fail leave nothing', async () => {
  const back = n => inside(`via ${n}`, () => inside('hub', box => {
    box.list.push(n)
    if (n % 2) throw new pawl.Failure('odd')
  }))
  await inside('hub', async box => {
    await Promise.allSettled([0, 1, 2, 3, 4, 5].map(back))
    box.list.push(9)
  })
  assert.deepEqual((await Box.ref('hub').peek()).sort(), [0, 2, 4, 9])
})

test('changes that the engine refuses leave memory too', async () => {
  const excess = box => {
    box.push(1)
    for (let n = 0; n < 300; n++) box.seats.set(String(n), 'x'.repeat(60_000)) // too small to be stored apart
  }
  const grow = () => assert.rejects(inside('large', excess), { code: 'too_large' })
  await grow()
  assert.equal(await inside('large', box => grow().then(() => box.list.length)), 0)
})

test('a map shows the writes of its method over the recorded entries', async () => {
  const key = n => String(n).padStart(4, '0')
  const all = async box => {
    const found = []
    for await (const [, value] of box.seats) found.push(value)
    return found
  }
  const numbers = [...Array(900).keys()]
  const want = numbers.slice(300).map(n => (n % 3 ? n : -n))
  await inside('map', box => numbers.forEach(n => n % 6 && box.seats.set(key(n), n)))
  assert.deepEqual(want, await inside('map', box => {
    for (const n of numbers) n < 300 ? box.seats.delete(key(n)) : n % 3 || box.seats.set(key(n), -n)
    return all(box)
  }))
  await assert.rejects(inside('map', async box => {
    box.seats.clear()
    throw new pawl.Failure(`${await box.seats.has(key(400))} ${(await all(box)).length}`)
  }), /false 0/)
  assert.deepEqual(await inside('map', all), want)
})

test('a read-only method does not wait for the actor, and no more methods run than asked for', async () => {
  await inside('busy', async box => {
    box.push(1)
    assert.deepEqual(await pawl.outside(() => Box.ref('busy').peek()), [])
  })
  let running = 0
  await Promise.all([...'abcdefgh'].map(id => inside(id, async () => {
    assert.ok(++running <= 2)
    await new Promise(setImmediate)
    running--
  })))
})

test('a started invocation is one for its key, and keeps its error', async () => {
  class Refused extends pawl.Failure {}
  const [a, b] = await Promise.all([1, 2].map(() => pawl.start(Box.ref('key').push, 1, { key: 'k' })))
  assert.deepEqual([a.id, await pawl.attach(b.id).result()], [b.id, 1])
  const failing = await pawl.start(Box.ref('key').run, scripts.push(() => Promise.reject(new Refused('no'))) - 1)
  await assert.rejects(failing.result(), Refused)
  assert.equal(await inside('starter', async () => (await pawl.start(Box.ref('key').push, 2)).result()), 2)
})

test('close lets a method end; one that is too slow gets its signal, and runs again', async () => {
  let closing
  const closed = () => new Promise(resolve => (closing = resolve))
  await Promise.all([closed(), assert.rejects(inside('slow', async box => {
    const { attempt } = pawl.current()
    closing(pawl.close(attempt === 1 ? '1ms' : '1m'))
    await (attempt === 1 ? new Promise(resolve => (pawl.signal().onabort = resolve)) : Box.ref('other').push(1))
    box.push(attempt)
  }), { code: 'outcome_unknown' })])
  await Promise.all([closed(), pawl.serve(Box)])
  await pawl.serve(Box)
  assert.deepEqual(await Box.ref('slow').peek(), [2])
})

test('mistakes say what to do', async () => {
  const b = Box.ref('b')
  for (const [script, says] of [
    [() => void b.push(1), /does not await its call of Box.push: add await/],
    [box => void pawl.act(box, 'a', () => 1), /does not await the action "a"/],
    [box => box.push(Promise.resolve()), /Box.list\[0\] is a Promise: add the missing await/],
    [box => box.push({ at: new Date(NaN) }), /Box.list\[0\].at is an invalid Date/],
    [box => box.push(box.list), /contains itself/],
    [box => box.push(b), /is a Reference/],
    [() => pawl.tail(b.push(1)), /without calling it/],
    [box => pawl.act(box, 'a', () => 1).then(() => pawl.act(box, 'a', () => 1)), /has the action "a" twice/],
    [() => pawl.schedule('s', '15m', b.push), /not a cron expression/],
  ]) await assert.rejects(inside(`wrong ${scripts.length}`, script), says) // a mistake after an effect holds its actor
  assert.throws(() => pawl.tell(b.push, 1), /elsewhere use await start/)
  assert.throws(() => Box.ref(7), /must be a string/)
  await assert.rejects(b.nothing(), { code: 'no_method' })
  await assert.rejects(pawl.serve(class Db extends pawl.Actor { pool = new AbortController() }), /Db.pool .* make it private with #/)
  await assert.rejects(pawl.serve(class Two extends pawl.Actor { f(_a, _b) {} }), /take one object/)
})

test('labels travel, and hooks surround methods, calls and actions', async () => {
  const seen = []
  pawl.around((op, next) => {
    seen.push(`${op.kind} ${op.actor} ${pawl.label('path')}`)
    return pawl.withLabel('path', pawl.label('path') + op.kind[0], next)
  })
  await pawl.withLabel('path', 'é,', () => inside('x', box => pawl.act(box, 'a', () => {}).then(() => pawl.tail(Box.ref('y').push, 1))))
  assert.deepEqual(seen, ['call Box/x é,', 'method Box/x é,c', 'action Box/x é,cm', 'method Box/y é,cm'])
})

test('check finds a renamed field, a renamed member and an input that is no longer valid', async () => {
  class Sale extends pawl.Actor {
    charge = ''
    total = { cents: 0 }
    pay() {
      Object.assign(this, { charge: 'c1', total: { cents: 5 } })
      pawl.later('1h', this.remind, 7)
    }
    remind(_) {}
  }
  class Next extends pawl.Actor {
    static type = 'Sale'
    static input = { remind: { '~standard': { validate: () => ({ issues: [{ message: 'no text' }] }) } } }
    payment = ''
    total = { amount: 0 }
    remind(_) {}
  }
  await pawl.serve(Sale)
  await Sale.ref('a').pay()
  const check = async (...args) => (await pawl.check(...args)).filter(text => text.includes('Sale'))
  assert.deepEqual(await check([Sale]), [])
  assert.deepEqual(await check([Next]), [
    'the field Sale.charge is gone, but is named in the state of Sale/a. If you have renamed it, declare: was = {"payment": "charge"}',
    'Sale.total does not fit the state of Sale/a: total.amount would be undefined, not number',
    'Sale.remind does not fit a request for Sale/a: no text',
  ])
  assert.deepEqual(await check([Next], { ignore: ['Sale.charge', 'Sale.total', 'Sale.remind'] }), [])
})
