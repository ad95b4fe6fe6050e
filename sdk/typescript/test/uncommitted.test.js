// A request from inside a transaction is refused, since the transaction may roll back.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'

/** A pool whose every key is new. */
const client = { query: async () => ({ rows: [{ state: 'new' }] }), release() {}, on() {}, off() {} }
const db = pawl.database({ connect: async () => client })

test('a start in an open transaction fails, and one after its commit is sent', async () => {
  const sent = []
  const mail = pawl.workflow('mail', (_, id) => pawl.act('send', () => void sent.push(id)))
  let onCommit, later
  const committed = new Promise(resolve => (onCommit = resolve))
  const invoice = pawl.workflow('invoice', async () => {
    await db.transact('save', () => pawl.outside(async () => {
      await pawl.start(mail.ref('1')).catch(e => sent.push(e.message))
      await mail.runs()
      later = committed.then(() => pawl.start(mail.ref('2')))
    }))
    await pawl.act('after', async () => {
      onCommit()
      await later
    })
  })
  await explore([mail, invoice], () => invoice.ref('a')().then(() => advance()), { failures: 0 })
  assert.deepEqual([sent.includes('1'), sent.at(-1)], [false, '2'])
  assert.match(sent[0], /start \(.*uncommitted\.test\.js:\d+\) is inside a transaction.*after the commit.*outbox/)
})
