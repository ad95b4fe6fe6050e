// One try of a transaction that is an action. The Go package database explains the protocol.

import { Failure, PawlError, Retry } from '../wire/errors.js'
import type { Fields } from '../wire/messages.js'
import { context, signal } from './context.js'

export type Isolation = 'read committed' | 'repeatable read' | 'serializable'

/** A client of `pg`. Pawl does not import that package. */
export interface Queryable {
  query(text: string, values?: any[]): Promise<{ rows: any[] }>
}

/** A client that a pool of `pg` has lent. */
export interface PoolClient extends Queryable {
  release(destroy?: boolean): void
  on(event: 'error', listener: () => void): unknown
  off(event: 'error', listener: () => void): unknown
}

/** A pool of `pg`. */
export interface Pool<C extends PoolClient> {
  connect(): Promise<C>
  /** The pool has this overload too. Without it, the compiler would not infer C from the first one. */
  connect(callback: never): unknown
}

/** @internal The row of a key, which the open transaction has locked. */
export interface KeyRow {
  inserted: boolean // by this transaction
  result: string | null // as it was found
  store(result: string | null): Promise<void>
}

const claimKey = `INSERT INTO pawl_transactions AS t (key, invocation, root) VALUES ($1, $2, $3) ON CONFLICT (key) DO UPDATE SET root = t.root
RETURNING created = now() AND result IS NULL AS inserted, result, pg_current_xact_id()::text AS xid`
const storeResult = 'UPDATE pawl_transactions SET result = $1 WHERE key = $2 AND pg_current_xact_id()::text = $3 RETURNING true'

/** How often one try runs a transaction that conflicts with others. It has certainly not committed, whereas a failed try is in doubt. */
const conflictRuns = 10

// Codes of PostgreSQL (SQLSTATE): a serialization failure or a deadlock; and all errors that a later try may not have.
const conflict = /^(40001|40P01)/
const transient = /^(08|40|53|57|58|25006|25P03|25P04|55P03)/
const undefinedTable = '42P01'

/** Returns the SQLSTATE of an error or of one of its causes, or '' if the server has not sent it. */
function stateOf(e: unknown, depth = 0): string {
  if (typeof e !== 'object' || !e || e instanceof Failure || depth > 8) return ''
  const { severity, code, cause } = e as Fields
  return severity && typeof code === 'string' ? code : stateOf(cause, depth + 1)
}

/** Awaits one of Pawl's own steps. Unless the server has sent its error, the connection has failed. */
const own = <T>(step: Promise<T>): Promise<T> => step.catch(e => Promise.reject(stateOf(e) ? e : new Retry(e)))

type Work<C, T> = (tx: C, row: KeyRow) => Promise<T>

/** @internal Runs work in a transaction that holds the row of a key. */
export async function tryTransaction<C extends PoolClient, T>(pool: Pool<C>, isolation: Isolation | undefined, key: string, work: Work<C, T>): Promise<T> {
  for (let runs = 1; ; runs++) {
    try {
      return await withClient(pool, async tx => {
        await own(tx.query(isolation ? `BEGIN ISOLATION LEVEL ${isolation}` : 'BEGIN'))
        const value = await work(tx, await claim(tx, key))
        await own(tx.query('COMMIT'))
        return value
      })
    } catch (e) {
      if (!conflict.test(stateOf(e)) || runs === conflictRuns) throw transient.test(stateOf(e)) ? new Retry(e) : e
    }
  }
}

/** Lends a client, and rolls back after an error. A cancel or a time-out closes its connection, which also rolls back. */
async function withClient<C extends PoolClient, T>(pool: Pool<C>, code: (tx: C) => Promise<T>): Promise<T> {
  const stop = signal()
  const client = await own(pool.connect())
  let destroyed = false
  const destroy = () => {
    if (!destroyed) client.release((destroyed = true))
  }
  client.on('error', destroy) // without a listener, a lost connection would end the process
  stop.addEventListener('abort', destroy)
  try {
    stop.throwIfAborted()
    return await code(client)
  } catch (e) {
    await client.query('ROLLBACK').catch(destroy)
    throw destroyed && !(e instanceof Retry) ? new Retry(e) : e
  } finally {
    stop.removeEventListener('abort', destroy)
    if (!destroyed) {
      client.off('error', destroy)
      client.release()
    }
  }
}

async function claim(tx: Queryable, key: string): Promise<KeyRow> {
  const { inv, root = inv } = context.getStore()!.run!.message
  const { rows } = await own(tx.query(claimKey, [key, inv, root])).catch(e => {
    throw stateOf(e) === undefinedTable ? new PawlError('bad_method', `create the table pawl_transactions, with pawl database create: ${e}`) : e
  })
  const { inserted, result, xid } = rows[0] as { inserted: boolean; result: string | null; xid: string }
  return {
    inserted,
    result,
    async store(text) {
      const stored = await own(tx.query(storeResult, [text, key, xid]))
      if (stored.rows.length === 0) throw new PawlError('bad_method', 'the code of the transaction has committed or rolled back: leave that to Pawl')
    },
  }
}
