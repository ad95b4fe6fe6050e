// The habits of each ORM, in the outbox and in transact. TestFaults has the lost connections and the kills.
import assert from 'node:assert/strict'
import { after, beforeEach, test } from 'node:test'
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js'
import { Actor, backoff, close, database, Failure, outbox, outcomeUnknown, serve, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import pg from 'pg'
import * as libraries from './libraries.mjs'

const pool = new pg.Pool({ connectionString: process.env.DATABASE })
const rowsOf = async sql => (await pool.query({ text: sql, rowMode: 'array' })).rows.flat()
const names = () => rowsOf('SELECT name FROM entries ORDER BY n')
const told = () => rowsOf('SELECT id, input FROM pawl_outbox')

class SoldOut extends Failure {}

let body
class Job extends Actor {
  run() {
    return body(this)
  }
}

function transact(orm, code) {
  body = (...owner) => database(orm).transact(...owner, 'write', code, backoff({ attempts: 2, first: 10 }))
  return Job.ref(crypto.randomUUID()).run()
}

async function tellsOnlyAfterCommit(orm, transaction) {
  const id = '2026-01-02T03:04:05.000Z' // no library may take it for a date
  await assert.rejects(transaction(async tx => {
    await outbox(tx, Job.ref('rolled back').run)
    throw new SoldOut()
  }), SoldOut)
  await assert.rejects(outbox(orm, Job.ref('outside').run), /outside of a transaction/)
  await transaction(tx => outbox(tx, Job.ref(id).run, { text: "ü'" }))
  assert.deepEqual(await told(), [id, { text: "ü'" }])
}

const opened = { drizzle: await libraries.drizzle(), kysely: await libraries.kysely(), prisma: await libraries.prisma() }
const flow = workflow('flow', async () => body())
await serve(Job, flow)
beforeEach(() => pool.query('DELETE FROM entries; DELETE FROM pawl_outbox'))
after(() => Promise.all([close(), pool.end()]))

for (const [library, { orm, transaction, query, insert }] of Object.entries(opened)) {
  test(`${library}: the outbox tells only after a commit`, () => tellsOnlyAfterCommit(orm, transaction))

  test(`${library}: the outbox refuses a transaction that has ended`, async () => {
    const [ended] = await transaction(async tx => [tx])
    await assert.rejects(outbox(ended, Job.ref('late').run))
    assert.deepEqual(await told(), [])
  })

  test(`${library}: the code may return its query`, async () => {
    assert.deepEqual(await transact(orm, tx => insert(tx, 'a')), [{ name: 'a' }])
    assert.deepEqual(await names(), ['a'])
  })

  test(`${library}: a branch that outlives a refusal writes nothing`, async () => {
    let branch
    await assert.rejects(transact(orm, async tx => {
      await insert(tx, 'first')
      branch = (async () => { for (let i = 0; i < 20; i++) await insert(tx, 'late') })()
      await Promise.all([branch, Promise.reject(new SoldOut())])
    }), SoldOut)
    await assert.rejects(branch)
    assert.deepEqual(await names(), [])
  })

  test(`${library}: a statement that fails unawaited never turns a rollback into a success`, async () => {
    for (let before = 0; before < 5; before++) { // one of these numbers puts the statement just before the COMMIT
      const placed = await transact(orm, async tx => {
        await insert(tx, `order ${before}`)
        void (async () => {
          for (let i = 0; i <= before; i++) await query(tx, `SELECT 1 / ${before - i}`)
        })().catch(() => {})
      }).then(() => true, () => false)
      assert.equal((await names()).includes(`order ${before}`), placed)
    }
  })

  test(`${library}: a conflict in a query of the ORM runs the code again`, async t => {
    await pool.query("ALTER TABLE entries ADD CONSTRAINT contended CHECK (CASE name WHEN 'run 1' THEN conflict() END)")
    t.after(() => pool.query('ALTER TABLE entries DROP CONSTRAINT contended'))
    let runs = 0
    assert.deepEqual(await transact(orm, tx => insert(tx, `run ${++runs}`)), [{ name: 'run 2' }])
  })
}

test('the answer to an insert without returning is a result', async () => {
  assert.deepEqual(await transact(opened.drizzle.orm, tx => tx.execute("INSERT INTO entries (name) VALUES ('a')")), { command: 'INSERT', rowCount: 1, rows: [] })
  const [{ numInsertedOrUpdatedRows }] = await transact(opened.kysely.orm, tx => tx.insertInto('entries').values({ name: 'b' }).execute())
  const { numDeletedRows } = await transact(opened.kysely.orm, tx => tx.deleteFrom('entries').where('name', '=', 'b').executeTakeFirst())
  assert.deepEqual([numInsertedOrUpdatedRows, numDeletedRows, await names()], [1n, 1n, ['a']])
})

for (const [library, { orm, insert }] of Object.entries(opened)) {
  test(`${library}: a violated constraint is not in doubt, in a method and in a workflow`, async () => {
    body = (...owner) => database(orm).transact(...owner, 'write', tx => insert(tx, 'forbidden')).catch(e => [/violates|constraint/i.test(`${e} ${e.cause}`), outcomeUnknown(e)])
    assert.deepEqual([await Job.ref(crypto.randomUUID()).run(), await flow.ref(crypto.randomUUID())()], [[true, false], [true, false]])
  })
}

/** Returns a client like Prisma's whose errors of the server have another form. */
function withErrors(convert) {
  const on = sql => ({ $queryRawUnsafe: (text, ...values) => sql.query(text, values).then(({ rows }) => rows, e => Promise.reject(convert(e))) })
  async function $transaction(code) {
    const client = await pool.connect()
    try {
      await client.query('BEGIN')
      const value = await code(on(client))
      await client.query('COMMIT')
      return value
    } finally {
      await client.query('ROLLBACK').finally(() => client.release())
    }
  }
  return { ...on(pool), $connect() {}, $transaction }
}

const duplicate = tx => tx.$queryRawUnsafe("INSERT INTO entries VALUES (-1, 'a'), (-1, 'b')")

test('the errors of Prisma before 7 are read', { timeout: 60_000 }, async () => {
  const raw = e => Object.assign(new Error(e.message), { clientVersion: '6.19.0', code: 'P2010', meta: { code: e.code, message: e.message } })
  const ofModel = e => (e.code === '23505' ? Object.assign(new Error(e.message), { clientVersion: '6.19.0', code: 'P2002', meta: { target: ['n'] } }) : raw(e))
  for (const form of [raw, ofModel]) await assert.rejects(transact(withErrors(form), duplicate), /duplicate key/)
})

test('a client whose errors have no SQLSTATE parks the invocation', { timeout: 60_000 }, async () => {
  await assert.rejects(transact(withErrors(e => new Error(e.message)), duplicate), /have no SQLSTATE/)
})

test('drizzle: a nested transaction is a savepoint, and relational queries see the open transaction', async () => {
  const { orm, insert } = opened.drizzle
  const seen = await transact(orm, async tx => {
    await tx.transaction(async inner => insert(inner, 'kept'))
    await assert.rejects(tx.transaction(async inner => insert(inner, 'forbidden')))
    return tx.query.entries.findMany({ columns: { name: true } })
  })
  assert.deepEqual([seen, await names()], [[{ name: 'kept' }], ['kept']])
})

test('drizzle on postgres.js has the outbox, and database says what it needs', async t => {
  const orm = drizzleOnPostgresJs(process.env.DATABASE)
  t.after(() => orm.$client.end())
  await tellsOnlyAfterCommit(orm, code => orm.transaction(code))
  assert.throws(() => database(orm), /drizzle-orm\/node-postgres/)
})

test('prisma: an extended client works', async () => {
  const orm = opened.prisma.orm.$extends({ model: { entry: { add(name) { return this.create({ data: { name } }) } } } })
  await tellsOnlyAfterCommit(orm, code => orm.$transaction(code))
  assert.equal((await transact(orm, tx => tx.entry.add('a'))).name, 'a')
})

test('prisma: a refusal in the middle of a query with several statements leaves no row', async () => {
  const { orm, query } = opened.prisma
  for (let delay = 0; delay < 4; delay++) {
    let branch
    await assert.rejects(transact(orm, async tx => {
      branch = assert.rejects(async () => {
        for (let i = 0; i < 20; i++) await tx.entry.upsert({ where: { n: -1 }, update: {}, create: { name: 'late' } })
      })
      for (let i = 0; i < delay; i++) await query(tx, 'SELECT 1')
      throw new SoldOut()
    }), SoldOut)
    await branch
  }
  assert.deepEqual(await names(), [])
})

test('pg: explore gives each run keys of its own, and relays the outbox', async () => {
  const checkout = workflow('checkout', async name => {
    await database(pool).transactOn('insert', (tx, name) => tx.query('INSERT INTO entries (name) VALUES ($1)', [name]), name)
  })
  const { runs } = await explore([checkout], async () => {
    await pool.query('DELETE FROM entries')
    await opened.drizzle.orm.transaction(tx => outbox(tx, checkout.ref('a'), 'book'))
    await advance()
    assert.deepEqual([await names(), await told()], [['book'], []])
  }, { outbox: process.env.DATABASE })
  assert.ok(runs > 2)
})

test('pg: a handle outside of a transaction is refused', async t => {
  const client = await pool.connect()
  t.after(() => client.release())
  await client.query('BEGIN')
  await outbox(client, Job.ref('a').run)
  await client.query('ROLLBACK')
  for (const handle of [pool, client, opened.drizzle.orm.$client]) await assert.rejects(outbox(handle, Job.ref('b').run, 1), /outside of a transaction/)
  assert.deepEqual(await told(), [])
})
