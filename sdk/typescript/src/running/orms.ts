// The transactions of Drizzle, Kysely and Prisma. Pawl imports none of these packages, and knows their objects by their fields.

import { stateOf } from '../values/sqlstate.js'
import { ActionFault, PawlError, Retry } from '../wire/errors.js'
import { hasCommitted } from './replica.js'
import { own, poolSource, rolledBack, stopSignal, type Pool, type PoolClient, type Queryable, type Source } from './transaction.js'

/** An object of pg or of an ORM. */
type Handle = Record<string, any>

type Callback<Tx> = (code: (tx: Tx) => Promise<any>) => Promise<unknown>

export type Drizzle<Tx> = { readonly _: object; transaction: Callback<Tx> }
export type Kysely<Tx> = { transaction(): { execute: Callback<Tx> } }
export type Prisma<Tx> = { $transaction: Callback<Tx> }

/** The `tx` of a transaction of Drizzle, Kysely or Prisma. */
export type OrmTransaction = { readonly _: object; rollback(): never } | { readonly isTransaction: boolean } | { $queryRawUnsafe: unknown }

interface Orm {
  /** How the application begins a transaction, for messages. */
  usage: string
  owns(handle: Handle): boolean
  isTransaction(handle: Handle): boolean
  queryable(handle: Handle): Queryable
  source(orm: Handle): Source<unknown>
}

const drizzle: Orm = {
  usage: 'orm.transaction(async tx => ...)',
  owns: handle => typeof handle._?.session?.prepareQuery === 'function',
  isTransaction: handle => 'rollback' in handle && !autocommits(handle._.session.client),
  queryable: handle => ({ query: (sql, params = []) => handle._.session.prepareQuery({ sql, params }, undefined, undefined, false).execute() }),
  source({ _: { session } }) {
    if (!isPool(session.client)) throw new TypeError("database needs Drizzle on a pool of pg: import drizzle from 'drizzle-orm/node-postgres', and give it a URL or a pool")
    return poolSource(session.client, client => drizzleTransactionOn(client, session))
  },
}

const kysely: Orm = {
  usage: 'orm.transaction().execute(async tx => ...)',
  owns: handle => typeof handle.withoutPlugins === 'function',
  isTransaction: handle => handle.isTransaction,
  queryable: handle => ({
    query(sql, parameters = []) {
      const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] }
      return handle.withoutPlugins().executeQuery({ sql, parameters, query, queryId: { queryId: 'pawl' } }) // a plugin may change the rows
    },
  }),
  source: orm => callbackSource(orm, kysely.queryable, code => orm.transaction().execute(code).catch((e: Error) => {
    throw e?.name === 'AbortedTransactionError' ? rolledBack() : e
  })),
}

const prisma: Orm = {
  usage: 'prisma.$transaction(async tx => ...)',
  owns: handle => typeof handle.$queryRawUnsafe === 'function',
  isTransaction: handle => !handle.$connect,
  queryable: handle => ({ query: async (sql, values = []) => ({ rows: await handle.$queryRawUnsafe(sql, ...values) }) }),
  source: orm => callbackSource(orm, prisma.queryable, code => orm.$transaction(code)),
}

const ormOf = (handle: Handle): Orm | undefined => [drizzle, kysely, prisma].find(orm => orm.owns(Object(handle)))
const isPool = (pool: Handle): pool is Pool<PoolClient> => typeof pool?.connect === 'function' && !('escapeIdentifier' in pool)

/** @internal Reports whether an object of pg is a pool, or a client whose last statement has left no transaction open. */
export const autocommits = (handle: Handle): boolean => handle?.totalCount !== undefined || handle?.getTransactionStatus?.() === 'I'

/** @internal */
export function sourceOf(handle: Handle): Source<unknown> {
  const orm = ormOf(handle)
  if (orm?.isTransaction(handle)) throw new TypeError('database needs the ORM itself, and has one of its transactions')
  if (orm) return orm.source(handle)
  if (!isPool(handle)) throw new TypeError('database needs a pool: write database(new pg.Pool(...)), or give it Drizzle, Kysely or Prisma')
  return poolSource(handle, client => client)
}

/** @internal Returns the object that runs statements in the application's open transaction. */
export function queryableOf(tx: Handle): Queryable {
  const orm = ormOf(tx)
  if (orm?.isTransaction(tx)) return orm.queryable(tx)
  if (orm) throw new PawlError('bad_method', `the outbox is used outside of a transaction: give it the tx of ${orm.usage}, and await it there`)
  if (typeof tx?.query !== 'function') throw new TypeError('the outbox needs a client of pg, or a transaction of Drizzle, Kysely or Prisma')
  return tx as Queryable
}

/**
 * Returns Drizzle's object for the transaction that a client has open. Drizzle's own transactions would not do: their statements
 * still run after the ROLLBACK. Only a session creates such an object, so a copy of the session does, on a client that sends nothing.
 */
async function drizzleTransactionOn(client: PoolClient, session: Handle): Promise<unknown> {
  const copy = Object.assign(Object.create(session), { client: { query: async () => ({ rows: [] }) } })
  const tx = await copy.transaction(async (created: unknown) => created)
  copy.client = client
  return tx
}

/** Returns the source for an ORM that hides its pool. The ORM begins and ends the transaction, and refuses later statements. */
function callbackSource(orm: Handle, queryable: Orm['queryable'], inTransaction: Callback<Handle>): Source<unknown> {
  return async (isolation, body) => {
    const stop = stopSignal()
    const failures: unknown[] = [] // a failed rollback would hide the first error
    let seemsLost = false
    const { value, xid } = await inTransaction(async tx => {
      const sql = queryable(tx)
      try {
        if (isolation) await own(sql.query(`SET TRANSACTION ISOLATION LEVEL ${isolation}`))
        const { rows } = await own(sql.query('SELECT pg_current_xact_id()::text AS xid'))
        const value = await body(sql, { run: code => Promise.resolve(code(tx)) })
        if (stop.aborted) throw new Retry(stop.reason)
        return { value, xid: rows[0].xid }
      } catch (e) {
        seemsLost = !(e instanceof Retry || e instanceof ActionFault || (await isConnected(sql)))
        failures.push(seemsLost ? new Retry(e) : e)
        throw e
      }
    }).catch(async e => {
      if (seemsLost && (await hidesStates(queryable(orm)))) throw new ActionFault(`${unreadable}: ${e}`)
      if (failures.length > 0) throw failures[0]
      throw stateOf(e) || e instanceof PawlError ? e : new Retry(e) // of BEGIN or COMMIT
    }) as Handle
    // The ORM may not notice that PostgreSQL has answered its COMMIT with ROLLBACK.
    if (!(await hasCommitted((sql, values) => own(queryable(orm).query(sql, values)), xid))) throw rolledBack()
    return value
  }
}

const isConnected = (sql: Queryable): Promise<boolean> => sql.query('SELECT 1').then(() => true, e => stateOf(e) !== '')

const unreadable = 'the errors of this database client have no SQLSTATE, so Pawl cannot tell a rejected statement from a lost connection: use Kysely on pg, or Prisma 7'

/** Reports whether a client gets an error from the server, and passes it on without its SQLSTATE. */
async function hidesStates(sql: Queryable): Promise<boolean> {
  return sql.query("SELECT 'pawl probe'::text::int").then(() => false, e => !stateOf(e) && /pawl probe/.test(String(e)) && sql.query('SELECT 1').then(() => true, () => false))
}
