// An actor that removes its state, on the real engine, which PAWL_BIN names.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import * as pawl from 'pawl'

class Guestbook extends pawl.Actor {
  static readOnly = ['peek']
  static was = { owner: 'host' }
  owner = 'nobody'
  visits = pawl.map()
  lines = pawl.log()

  /** Performs words, and describes the state that the method then sees. A word that is no command signs the book. */
  async do(words) {
    for (const word of words.match(/\S+/g) ?? []) {
      if (word === 'clear') pawl.clearState()
      else if (word === 'fail') throw new pawl.Failure('no')
      else if (word === 'act') await pawl.act(this, 'clear', () => pawl.clearState(), pawl.readStep)
      else if (word === 'back') await assert.rejects(Guestbook.ref(this.id).do('clear fail'), /no/)
      else this.#sign(word)
    }
    return `${this.owner} ${this.guest} ${await this.visits.has('ann')} ${await this.lines.last(10)}`
  }

  #sign(name) {
    this.owner = this.guest = name // the class does not declare the second field
    this.visits.set(name, 1)
    this.lines.append(name)
  }

  peek(words) {
    return this.do(words)
  }
}

class Session extends pawl.Actor {
  secret = crypto.randomUUID()

  renew() {
    const old = this.secret
    pawl.clearState()
    return [old, this.secret]
  }
}

const sweeper = pawl.workflow('sweeper', async () => pawl.clearState())

const dir = mkdtempSync(join(tmpdir(), 'pawl-'))
before(() => (pawl.connect({ engine: `local:${dir}?durability=process` }), pawl.serve(Guestbook, Session, sweeper)))
after(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

const isListed = (type, id) => execFileSync(process.env.PAWL_BIN, ['actors', 'ls', type, '--engine', `local:${dir}`]).includes(id)

test('clearState is a write of its method', async () => {
  const book = Guestbook.ref('written')
  assert.equal(await book.do('ann bo'), 'bo bo true ann,bo')
  await assert.rejects(book.do('clear cy fail'), /no/)
  assert.equal(await book.do('back'), 'bo bo true ann,bo')
  assert.equal(await book.do('di clear ed'), 'ed ed false ed')
  assert.equal(await book.peek(''), 'ed ed false ed')
  assert.ok(isListed('Guestbook', 'written'))
  assert.equal(await book.do('clear'), 'nobody undefined false ')
  assert.equal(await book.do(''), 'nobody undefined false ')
  assert.equal(await book.peek(''), 'nobody undefined false ')
  assert.ok(!isListed('Guestbook', 'written'))
})

test('a first value is made again, and is not recorded', async () => {
  const [old, next] = await Session.ref('renewed').renew()
  assert.notEqual(old, next)
  assert.ok(!isListed('Session', 'renewed'))
})

test('the followers of a cleared log get a gap', async () => {
  const book = Guestbook.ref('followed')
  await book.do('ann')
  const updates = pawl.follow(book.lines)[Symbol.asyncIterator]()
  const next = () => updates.next().then(({ value: u }) => `${u.kind} ${u.position} ${u.value}`)
  assert.equal(await next(), 'entry 1 ann')
  await book.do('clear')
  assert.equal(await next(), 'gap 1 undefined')
  await book.do('bo')
  assert.equal(await next(), 'entry 1 bo')
  await updates.return()
})

test('only a method that may write clears the state', async () => {
  const book = Guestbook.ref('kept')
  await book.do('ann')
  await assert.rejects(book.peek('clear'), { code: 'read_only' })
  await assert.rejects(book.do('act'), /inside the action/)
  await assert.rejects((await pawl.start(sweeper.ref('s'))).result(), /a workflow has no state/)
  assert.equal(await book.do(''), 'ann ann true ann')
})
