// The shop of the theatre: each transaction commits once, wherever the process dies.

import { and, eq, gte, sql } from 'drizzle-orm'
import { database, sleep, workflow } from 'pawl'
import { accounts, orm, payments, products, purchases } from '@/db'

// snippet: orm-checkout
const db = database(orm)

type Wish = { customer: string; product: string }

/** Reserves a product, and charges for it or puts it back. The id of a run is that of its purchase. */
export const checkout = workflow('Checkout', async ({ customer, product }: Wish, id) => {
  const [{ cents }] = await db.transact('reserve', tx =>
    tx.update(products).set({ stock: sql`${products.stock} - 1` }).where(eq(products.name, product)).returning())
  await sleep('packing', '1s')
  // Return "declined" as a result, which is committed. An exception would be in doubt after a crash.
  const paid = await db.transact('charge', async tx => {
    const charged = await tx.update(accounts).set({ cents: sql`${accounts.cents} - ${cents}` })
      .where(and(eq(accounts.customer, customer), gte(accounts.cents, cents))).returning()
    if (charged.length === 0) return false
    await tx.update(purchases).set({ status: 'paid' }).where(eq(purchases.id, id))
    await tx.insert(payments).values({ purchase: id, cents })
    return true
  })
  if (!paid) {
    await db.transact('put back', async tx => {
      await tx.update(products).set({ stock: sql`${products.stock} + 1` }).where(eq(products.name, product))
      await tx.update(purchases).set({ status: 'declined' }).where(eq(purchases.id, id))
    })
  }
})
// end of snippet
