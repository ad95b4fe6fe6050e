// Each ORM as its users set it up, with its way to begin a transaction, to run SQL, and to insert an entry.
import pg from 'pg'

const ignore = () => {}
const newPool = () => new pg.Pool({ connectionString: process.env.DATABASE, max: 8, allowExitOnIdle: true }).on('error', ignore)

export async function drizzle() {
  const [{ drizzle }, { pgTable, serial, text }] = await Promise.all([import('drizzle-orm/node-postgres'), import('drizzle-orm/pg-core')])
  const entries = pgTable('entries', { n: serial(), name: text() })
  const orm = drizzle(newPool(), { schema: { entries } })
  return {
    orm,
    transaction: code => orm.transaction(code),
    query: (tx, statement) => tx.execute(statement).execute(),
    insert: (tx, name) => tx.insert(entries).values({ name }).returning({ name: entries.name }),
  }
}

export async function kysely() {
  const { Kysely, ParseJSONResultsPlugin, PostgresDialect, sql } = await import('kysely')
  const pool = newPool().on('connect', client => client.on('error', ignore))
  const orm = new Kysely({ dialect: new PostgresDialect({ pool }), plugins: [new ParseJSONResultsPlugin()] })
  return {
    orm,
    transaction: code => orm.transaction().execute(code),
    query: (tx, statement) => sql.raw(statement).execute(tx),
    insert: (tx, name) => tx.insertInto('entries').values({ name }).returning('name').execute(),
  }
}

export async function prisma() {
  const [{ PrismaClient }, { PrismaPg }] = await Promise.all([import('@prisma/client'), import('@prisma/adapter-pg')])
  const orm = new PrismaClient({ adapter: new PrismaPg(newPool()), transactionOptions: { maxWait: 600_000, timeout: 600_000 } })
  return {
    orm,
    transaction: code => orm.$transaction(code),
    query: async (tx, statement) => ({ rows: await tx.$queryRawUnsafe(statement) }),
    insert: (tx, name) => tx.entry.createManyAndReturn({ data: { name }, select: { name: true } }),
  }
}
