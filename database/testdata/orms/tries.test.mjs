// The tries of a transaction.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import * as pawl from 'pawl'
import pg from 'pg'

pawl.defaultPolicy(pawl.backoff({ timeout: '1m' }))

const pool = new pg.Pool({ connectionString: process.env.DATABASE })
const db = pawl.database(pool)
after(() => Promise.all([pawl.close(), pool.end()]))

async function deploy(version, ...served) {
  await pawl.close()
  pawl.connect({ version })
  await pawl.serve(...served)
}

async function reaches(flow, want) {
  for (let polls = 0; ; polls++, await pause(10)) {
    const [{ status, why }] = await flow.runs()
    if ([want, 'done', 'failed'].includes(status) || polls === 6000) return assert.equal(status, want, `${status}: ${why}`)
  }
}

test('a paid order waits for the release that adds the value of its enum', async () => {
  await pool.query("CREATE TYPE shipping AS ENUM ('post'); CREATE TABLE parcels (way shipping)")
  const bank = []
  const refund = pawl.undoFunction('refund', () => bank.push('refund'))
  const order = pawl.workflow('order', async way => {
    await pawl.act('charge', () => bank.push('charge'), pawl.undo(refund))
    await db.transactOn('insert', (tx, value) => tx.query('INSERT INTO parcels VALUES ($1)', [value]), way)
  })
  await deploy('v1', order, refund)
  await pawl.start(order.ref('1'), 'drone')
  await reaches(order, 'parked')
  await pool.query("ALTER TYPE shipping ADD VALUE 'drone'")
  await deploy('v2', order, refund)
  await reaches(order, 'done')
  assert.deepEqual([bank, (await pool.query('TABLE parcels')).rows], [['charge'], [{ way: 'drone' }]])
})

test('the code gets a new copy of its input after a conflict', async () => {
  const booked = []
  const book = async (tx, payout) => {
    if (booked.push((payout.cents -= 30)) < 3) await tx.query("DO 'BEGIN RAISE serialization_failure; END'")
  }
  const payout = pawl.workflow('payout', () => db.transactOn('book', book, { cents: 1000 }))
  await deploy('v3', payout)
  await payout.ref('1')()
  assert.deepEqual(booked, [970, 970, 970])
})
