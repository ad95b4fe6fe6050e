// The actor Writer, as writer_test.go describes it. The argument chooses pg or an ORM.
import assert from 'node:assert'
import crypto from 'node:crypto'
import pg from 'pg'
import { act, Actor, ask, backoff, connect, database, Failure, label, once, outbox, outboxOffer, receive, serve, undo, withLabel, workflow } from 'pawl'

const { ENGINE, DATABASE, OUTBOX } = process.env
const library = process.argv[2]
const { orm: source, query } = library === 'pg'
  ? { orm: new pg.Pool({ connectionString: DATABASE, max: 8 }).on('error', () => {}), query: (client, sql) => client.query(sql) }
  : await (await import('./orms/libraries.mjs'))[library]()
const [db, serializable] = [database(source), database(source, { isolation: 'serializable' })]
// Pawl does not see the statements of Kysely and Prisma, so their unhandled rejections end the process as any other does.
const ignoreUnseen = ['kysely', 'prisma'].includes(library) ? () => {} : undefined
const stamp = { at: new Date(5), big: 7n, text: "ü\0'" }

class Refused extends Failure {}

class Writer extends Actor {
  async write({ sql, ending, attempts, timeout, strict, unheeded, late }) {
    let kept
    const policy = backoff({ attempts: attempts || undefined, timeout: timeout * 1000 || undefined, first: 10 })
    const written = await (strict ? serializable : db).transact(this, 'write', async tx => {
      const { rows } = await query(tx, sql)
      kept = tx
      if (unheeded) void query(tx, 'SELECT 1').then(() => query(tx, unheeded)).catch(ignoreUnseen)
      if (ending.includes('tell')) await withLabel('tenant', 'a', () => outbox(tx, this.note, stamp))
      if (ending.includes('tell')) await outboxOffer(tx, this, 'stamp', stamp, { key: crypto.randomUUID() })
      if (ending.includes('commit')) await query(tx, 'COMMIT')
      if (ending.includes('refuse')) throw new Refused('refused')
      return { n: rows[0].n, stamp }
    }, undo(this.takeBack), policy).finally(() => late && query(kept, late).catch(() => {}))
    assert.deepStrictEqual(written.stamp, stamp)
    if (ending === 'fail') throw new Refused('failed')
    return written.n
  }

  async takeBack() {
    const code = async (tx, { n }) => {
      await query(tx, `SELECT take_back(${n})`)
      if (this.id === 'commits') await query(tx, 'COMMIT')
    }
    async function* lazy(tx, written) {
      yield code(tx, written)
    }
    await db.revert(this, 'take back', this.id === 'lazy' ? lazy : code)
    if (this.id === 'twice') await db.revert(this, 'again', code)
  }

  plain({ sql, attempts }) {
    return act(this, 'plain', async () => (await query(source, sql)).rows[0].n, backoff({ attempts }))
  }

  forward(job) {
    return once('write', Writer.ref('callee').write, job)
  }

  async note(told) {
    assert.deepStrictEqual([told, label('tenant')], [stamp, 'a'])
    assert.deepStrictEqual(await (await ask('stamp')).wait(), stamp)
    await db.transact(this, 'note', async tx => void (await query(tx, "INSERT INTO entries (name) VALUES ('noted')")))
  }
}

const statuses = workflow('statuses', async () => {
  const insert = async (tx, table, status) => void (await query(tx, `INSERT INTO ${table} (name) VALUES ('${status}')`))
  for (const status of process.env.STATUSES.split(' ')) await db.transactOn('status', insert, 'entries', status)
  return receive('go')
})

connect({ engine: ENGINE, outbox: OUTBOX })
await serve(Writer, statuses)
console.log('ready')
