// Transactions have the types of pg, which the package does not import.

import pg from 'pg'
import { Actor, database, outbox, undo } from 'pawl'

const db = database(new pg.Pool(), { isolation: 'serializable' })

export class Ledger extends Actor {
  add(amount: number): Promise<number> {
    return db.transact(this, 'insert', async tx => {
      const { rows } = await tx.query<{ id: number }>('INSERT INTO entries (amount) VALUES ($1) RETURNING id', [amount])
      await outbox(tx, Ledger.ref('copy').add, amount)
      // @ts-expect-error the input is a number
      await outbox(tx, Ledger.ref('copy').add, 'five')
      return rows[0]!.id
    }, undo(this.remove))
  }

  async rename(name: string): Promise<number | null> {
    return await db.transactOn(this, 'rename', async (tx, id, to) => (await tx.query('UPDATE entries SET name = $2 WHERE id = $1', [id.toFixed(), to.trim()])).rowCount, 7, name)
  }

  remove(): Promise<void> {
    return db.revert(this, 'delete', (tx, id: number) => tx.query({ text: 'DELETE FROM entries WHERE id = $1', values: [id] }))
  }
}

// @ts-expect-error a single client is no pool
export const single = () => database(new pg.Client())
