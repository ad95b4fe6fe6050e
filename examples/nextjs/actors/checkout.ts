// The shop of the theatre: each transaction commits once, wherever the process dies.

import { eq, sql } from 'drizzle-orm'
import { database, Failure, sleep, workflow } from 'pawl'
import { accounts, orm, payments, products, purchases } from '@/db'

const db = database(orm)

class Declined extends Failure {
  static code = 'Declined'
}

type Wish = { customer: string; product: string }

/** Reserves a product, and charges for it or puts it back. The id of a run is that of its purchase. */
export const checkout = workflow('Checkout', async ({ customer, product }: Wish, id) => {
  const [{ cents }] = await db.transact('reserve', tx =>
    tx.update(products).set({ stock: sql`${products.stock} - 1` }).where(eq(products.name, product)).returning())
  await sleep('packing', '1s')
  try {
    await db.transact('charge', async tx => {
      await tx.update(purchases).set({ status: 'paid' }).where(eq(purchases.id, id))
      await tx.insert(payments).values({ purchase: id, cents })
      const [account] = await tx.update(accounts).set({ cents: sql`${accounts.cents} - ${cents}` }).where(eq(accounts.customer, customer)).returning()
      if (account.cents < 0) throw new Declined(`${customer} cannot pay`)
    })
  } catch (e) {
    if (!(e instanceof Declined)) throw e
    await db.transact('put back', async tx => {
      await tx.update(products).set({ stock: sql`${products.stock} + 1` }).where(eq(products.name, product))
      await tx.update(purchases).set({ status: 'declined' }).where(eq(purchases.id, id))
    })
  }
}, { checked: true })
