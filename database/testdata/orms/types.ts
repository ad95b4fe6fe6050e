// The code of a transaction has the types of its ORM, which the package does not import.
import type { PrismaClient } from '@prisma/client'
import type { NodePgDatabase } from 'drizzle-orm/node-postgres'
import { pgTable, serial } from 'drizzle-orm/pg-core'
import type { Kysely } from 'kysely'
import { database, outbox, workflow } from 'pawl'

const entries = pgTable('entries', { n: serial() })
const run = workflow<number>('run').ref('a')

export function withDrizzle(orm: NodePgDatabase<{ entries: typeof entries }>): Promise<{ n: number }[]> {
  return database(orm).transact('read', async tx => {
    await outbox(tx, run, 1)
    // @ts-expect-error the ORM is no transaction
    await outbox(orm, run, 1)
    // @ts-expect-error there is no such table
    await tx.query.exits.findMany()
    return tx.query.entries.findMany()
  })
}

export function withKysely(orm: Kysely<{ entries: { n: number } }>): Promise<{ n: number }[]> {
  return database(orm).transact('read', async tx => {
    await outbox(tx, run, 1)
    // @ts-expect-error there is no such table
    tx.selectFrom('exits')
    return tx.selectFrom('entries').selectAll().execute()
  })
}

export function withPrisma(orm: PrismaClient): Promise<{ n: number }[]> {
  return database(orm).transact('read', async tx => {
    await outbox(tx, run, 1)
    // @ts-expect-error there is no such model
    await tx.exit.findMany()
    return tx.entry.findMany()
  })
}
