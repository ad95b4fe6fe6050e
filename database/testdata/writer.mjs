// The actor Writer, as writer_test.go describes it.
import assert from 'node:assert'
import crypto from 'node:crypto'
import pg from 'pg'
import { act, Actor, ask, backoff, connect, database, Failure, label, once, outbox, outboxOffer, serve, undo, withLabel } from 'pawl'

const { ENGINE, DATABASE, OUTBOX } = process.env
const pool = new pg.Pool({ connectionString: DATABASE, max: 8 }).on('error', () => {})
const [db, serializable] = [database(pool), database(pool, { isolation: 'serializable' })]
const stamp = { at: new Date(5), big: 7n, text: "ü\0'" }

class Refused extends Failure {}

class Writer extends Actor {
  async write({ sql, ending, attempts, timeout, strict, unheeded, late }) {
    let kept
    const policy = backoff({ attempts: attempts || undefined, timeout: timeout * 1000 || undefined, first: 10 })
    const written = await (strict ? serializable : db).transact(this, 'write', async tx => {
      const { rows } = await tx.query(sql)
      kept = tx
      if (unheeded) void tx.query('SELECT 1').then(() => tx.query(unheeded))
      if (ending.includes('tell')) await withLabel('tenant', 'a', () => outbox(tx, this.note, stamp))
      if (ending.includes('tell')) await outboxOffer(tx, this, 'stamp', stamp, { key: crypto.randomUUID() })
      if (ending.includes('commit')) await tx.query('COMMIT')
      if (ending.includes('refuse')) throw new Refused('refused')
      return { n: rows[0].n, stamp }
    }, undo(this.takeBack), policy).finally(() => late && kept.query(late).catch(() => {}))
    assert.deepStrictEqual(written.stamp, stamp)
    if (ending === 'fail') throw new Refused('failed')
    return written.n
  }

  async takeBack() {
    const code = async (tx, { n }) => {
      await tx.query(`SELECT take_back(${n})`)
      if (this.id === 'commits') await tx.query('COMMIT')
    }
    await db.revert(this, 'take back', code)
    if (this.id === 'twice') await db.revert(this, 'again', code)
  }

  plain({ sql }) {
    return act('plain', async () => (await pool.query(sql)).rows[0].n)
  }

  forward(job) {
    return once('write', Writer.ref('callee').write, job)
  }

  async note(told) {
    assert.deepStrictEqual([told, label('tenant')], [stamp, 'a'])
    assert.deepStrictEqual(await (await ask('stamp')).wait(), stamp)
    await db.transact('note', async tx => void (await tx.query("INSERT INTO entries (name) VALUES ('noted')")))
  }
}

connect({ engine: ENGINE, outbox: OUTBOX })
await serve(Writer)
console.log('ready')
