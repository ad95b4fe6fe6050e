// Inserts an order exactly once, and deletes it if a later step fails.
import pg from 'pg'
import { Actor, backoff, close, database, defaultPolicy, Failure, outbox, serve, undo, workflow } from 'pawl'

defaultPolicy(backoff({ timeout: '10s' }))

// snippet: transact
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', e => console.warn(`an idle connection is lost: ${e}`)) // without a listener, pg ends the process
const db = database(pool)

class Declined extends Failure {}

class Order extends Actor {
  async place(item) {
    await db.transact(this, 'insert', async tx => {
      await tx.query('INSERT INTO orders (id, item) VALUES ($1, $2)', [this.id, item])
    }, undo(this.remove))
    if (item === 'yacht') throw new Declined('the card is declined') // stands for a later step that fails
    return 'placed'
  }

  async remove() {
    await db.revert(this, 'delete', tx => tx.query('DELETE FROM orders WHERE id = $1', [this.id]))
  }

  async rows() {
    return (await pool.query('SELECT FROM orders WHERE id = $1', [this.id])).rowCount
  }
}

// snippet: outbox
async function submit(id, item) {
  const tx = await pool.connect()
  try {
    await tx.query('BEGIN')
    await tx.query('INSERT INTO orders (id, item) VALUES ($1, $2)', [id, item])
    await outbox(tx, checkout.ref(id), item)
    await tx.query('COMMIT')
    tx.release()
  } catch (e) {
    tx.release(e) // closes the connection, which rolls back
    throw e
  }
}
// end of snippet

const checkout = workflow('checkout') // of another process

await serve(Order)
for (const [number, item] of [['1', 'book'], ['2', 'yacht']]) {
  const outcome = await Order.ref(number).place(item).catch(e => e.message)
  console.log(`${item}: ${outcome}, rows: ${await Order.ref(number).rows()}`)
}
await submit('3', 'pen')
await close()
await pool.end()
