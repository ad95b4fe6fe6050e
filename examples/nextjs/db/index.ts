import { drizzle } from 'drizzle-orm/node-postgres'
import { integer, pgTable, text } from 'drizzle-orm/pg-core'

export const orm = drizzle({ connection: { connectionString: process.env.DATABASE_URL, max: 40 } })

export const products = pgTable('product', { name: text().primaryKey(), cents: integer().notNull(), stock: integer().notNull() })
export const accounts = pgTable('account', { customer: text().primaryKey(), cents: integer().notNull() })
export const payments = pgTable('payment', { purchase: text().notNull(), cents: integer().notNull() })
export const purchases = pgTable('purchase', {
  id: text().primaryKey(),
  customer: text().notNull(),
  product: text().notNull(),
  status: text({ enum: ['placed', 'paid', 'declined'] }).notNull(),
})
