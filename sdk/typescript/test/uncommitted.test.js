// A request from inside a transaction is sent although the transaction may roll back.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'

/** A pool whose every key is new. */
const client = { query: async () => ({ rows: [{ state: 'new' }] }), release() {}, on() {}, off() {} }
const db = pawl.database({ connect: async () => client })

test('a start in an open transaction is sent, and warns once for its line', async t => {
  const { mock } = t.mock.method(console, 'warn', () => {})
  const sent = []
  const mail = pawl.workflow('mail', (_, id) => pawl.act('send', () => void sent.push(id)))
  let onCommit, later
  const committed = new Promise(resolve => (onCommit = resolve))
  const invoice = pawl.workflow('invoice', async () => {
    await db.transact('save', () => pawl.outside(async () => {
      for (const id of ['1', '2']) await pawl.start(mail.ref(id))
      await mail.runs()
      later = committed.then(() => pawl.start(mail.ref('3')))
    }))
    await pawl.act('after', async () => {
      onCommit()
      await later
    })
  })
  await explore([mail, invoice], () => invoice.ref('a')().then(() => advance()), { failures: 0 })
  assert.deepEqual([...new Set(sent)].sort(), ['1', '2', '3'])
  assert.equal(mock.callCount(), 1)
  assert.match(mock.calls[0].arguments[0], /start \(.*uncommitted\.test\.js:\d+\) is sent inside a transaction.*after the commit.*outbox/)
})
