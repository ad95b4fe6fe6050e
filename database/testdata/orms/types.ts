// The code of a transaction has the types of its ORM, which the package does not import.
import type { PrismaClient } from '@prisma/client'
import type { NodePgDatabase } from 'drizzle-orm/node-postgres'
import { pgTable, serial } from 'drizzle-orm/pg-core'
import type { Kysely } from 'kysely'
import { act, actOn, database, outbox, readStep, workflow } from 'pawl'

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

export async function withDecimals(orm: PrismaClient): Promise<{ kind: 'saved'; total: string }> {
  const insert = (total: string) => orm.invoice.create({ data: { total } })
  // @ts-expect-error the row has a Decimal
  await actOn('insert', insert, '9.90')
  // @ts-expect-error so have the rows
  await act('list', () => orm.invoice.findMany(), readStep)
  // @ts-expect-error and so has a row that is found
  await database(orm).transact('find', tx => tx.invoice.findFirst())
  // @ts-expect-error also in a nested object
  await database(orm).transactOn('insert', async (tx, total) => ({ saved: await tx.invoice.create({ data: { total } }) }), '9.90')
  await act('select', () => orm.invoice.findMany({ select: { id: true, discount: true } }))
  await actOn('convert', insert, '9.90', { '~standard': { validate: row => ({ value: JSON.parse(JSON.stringify(row)) }) } })
  const total = await actOn('insert', async text => (await insert(text)).total.toFixed(2), '9.90')
  return act('literal', async key => ({ kind: 'saved', total: total + key }))
}

export async function generic<T>(code: () => Promise<T>): Promise<{ value: T; kind: 'a' | 'b' }> {
  const { kind }: { kind: 'a' | 'b' } = await act('literal', key => ({ kind: 'a', key }))
  const pair: [number, 'b'] = await actOn('tuple', n => [n, 'b'], 1)
  const parsed: number = await act('any', key => JSON.parse(key))
  const unknown: unknown = await act('unknown', key => key as unknown).catch(() => parsed)
  await actOn('input', async (input, key) => [input, key], unknown)
  const value: T = await act('generic', key => code().finally(() => key))
  return { value: value ?? (await act('generic', code)), kind: pair[0] > 0 ? kind : pair[1] }
}
