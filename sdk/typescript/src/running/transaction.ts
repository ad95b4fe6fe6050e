// One attempt of a transaction that is an action. The Go package database explains the protocol.

import { classOf, failedTransaction, stateOf, undefinedTable } from '../values/sqlstate.js'
import { ActionFault, PawlError, Retry } from '../wire/errors.js'
import type { Description } from '../wire/messages.js'
import { context, signal } from './context.js'
import { describe } from './ending.js'
import { Loan } from './loan.js'
import { confirmedByReplica } from './replica.js'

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
  state: 'new' | 'committed' | 'closed' // as it was found
  result: string | null
  /** Writes the result. With null it closes the key. */
  store(result: string | null): Promise<void>
  /** Claims another key in the same transaction. */
  claim(key: string): Promise<KeyRow>
  /** For the new row of an undo's transaction: throws unless the missing row means that the transaction has not committed. */
  checkNotPruned(): Promise<void>
}

const settings = "current_setting('role') AS role, current_setting('search_path') AS path"
const setSettings = "set_config('role', $1, true) || set_config('search_path', $2, true)"
const claimKey = `INSERT INTO pawl_transactions AS t (key, invocation, root, result)
SELECT $1::text, $2::text, $3::text, 'open' FROM set_config('pawl.owner', $4, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes,
set_config('client_min_messages', replace(current_setting('client_min_messages'), 'error', 'warning'), true) AS warns ON CONFLICT (key) DO UPDATE SET root = t.root
RETURNING CASE WHEN result IS NULL THEN 'closed' WHEN result <> 'open' THEN 'committed' WHEN created = now() THEN 'new' ELSE 'open' END AS state,
result, pg_current_xact_id()::text AS xid, ${settings}`
const swapSettings = `SELECT ${settings}, ${setSettings} WHERE pg_current_xact_id()::text = $3`
const storeResult = `UPDATE pawl_transactions SET result = $3 WHERE key = $4 RETURNING ${setSettings}`
const notesPruned = "SELECT to_regclass('pawl_transactions_pruned') IS NOT NULL AS holds"
const prunedSince = "SELECT EXISTS (SELECT FROM pawl_transactions_pruned WHERE owner IN ('', $1) AND until >= $2::text::timestamptz) AS holds"

/** How often one attempt runs a transaction that conflicts with others. It has certainly not committed, whereas a failed attempt is in doubt. */
const conflictRuns = 10

/** @internal Awaits one of Pawl's own steps. Unless the server has sent its error, the connection has failed. */
export const own = <T>(step: Promise<T>): Promise<T> => step.catch(e => Promise.reject(stateOf(e) ? e : new Retry(e)))

/** @internal Returns the signal that stops a transaction. The transaction of an erasure belongs to no run. */
export const stopSignal = (): AbortSignal => (context.getStore()?.run ? signal() : new AbortController().signal)

/** Gives the application's code its object for an open transaction. */
interface Lender<Tx> {
  run<T>(code: (tx: Tx) => T): Promise<Awaited<T>>
}

/** @internal Runs a body in a new transaction, which commits if the body returns. Pawl's own statements use `sql`. */
export type Source<Tx> = <T>(isolation: Isolation | undefined, body: (sql: Queryable, loan: Lender<Tx>) => Promise<T>) => Promise<T>

type Work<Tx, T> = (loan: Lender<Tx>, row: KeyRow) => Promise<T>

/**
 * @internal Runs work in a transaction that holds the row of a key. An error counts only when a second transaction has found no
 * row, since the code may have committed before it failed. After a declared error that transaction closes the action's key, if an earlier attempt may still commit.
 */
export async function tryTransaction<Tx, T>(source: Source<Tx>, isolation: Isolation | undefined, key: string, work: Work<Tx, T>): Promise<T> {
  const { run, try: thisTry } = context.getStore()!
  const facts: Partial<Description> = (thisTry!.facts = { place: 'transaction', for_key: undefined })
  const isKeyOfAction = key === thisTry!.key
  let worked = false
  const notedWork: Work<Tx, T> = (loan, row) => {
    worked = true
    facts.key_closed = (isKeyOfAction && row.state === 'closed') || undefined
    thisTry!.inTransaction = true
    return work(loan, row).finally(() => (thisTry!.inTransaction = false))
  }
  try {
    return await runPastConflicts(source, isolation, key, notedWork)
  } catch (e) {
    if (e instanceof Retry || e instanceof ActionFault || classOf(e) !== 'final') throw e
    const [state, noRefusals] = [worked ? stateOf(e) : '', isKeyOfAction && thisTry!.closesUnless?.split(' ')]
    const closes = noRefusals && (state ? !noRefusals.includes(state.slice(0, 2)) : ['refusal', 'listed'].includes(describe(run!, e, undefined).kind))
    const found = await runPastConflicts(source, isolation, key, async (loan, row) => {
      if (row.state !== 'new') return { value: await notedWork(loan, row) }
      if (closes) return row.store(null)
      if (state) facts.rolled_back = true
      throw e
    })
    if (found) return found.value
    Object.assign(facts, { for_key: true, rolled_back: !!state })
    throw e
  }
}

async function runPastConflicts<Tx, T>(source: Source<Tx>, isolation: Isolation | undefined, key: string, work: Work<Tx, T>): Promise<T> {
  for (let runs = 1; ; runs++) {
    try {
      return await source(isolation, async (sql, loan) => work(loan, await claim(sql, key)))
    } catch (e) {
      if (classOf(e) !== 'conflict' || runs === conflictRuns) throw e
    }
  }
}

/** @internal Returns the source for a pool of `pg`. The application's code gets the handle of the lent client. */
export function poolSource<C extends PoolClient, Tx>(pool: Pool<C>, handleOf: (client: C) => Tx | Promise<Tx>): Source<Tx> {
  return (isolation, body) => withClient(pool, async tx => {
    await own(tx.query(isolation ? `BEGIN ISOLATION LEVEL ${isolation}` : 'BEGIN'))
    const loan = new Loan(tx)
    const lender: Lender<Tx> = { run: code => loan.run(client => Promise.resolve(handleOf(client)).then(code)) }
    const value = await body(tx, lender).catch(e => Promise.reject(stateOf(e) === failedTransaction ? loan.failure ?? e : e))
    if (loan.refusal) throw loan.refusal
    await commit(tx)
    return value
  })
}

/** @internal */
export const rolledBack = (): PawlError => new PawlError('bad_method', 'the transaction is rolled back, since a statement has failed: await all statements')

/** After a failed statement, PostgreSQL answers a COMMIT with ROLLBACK, and without an error. */
async function commit(tx: Queryable): Promise<void> {
  const answer = await confirmedByReplica(tx, () => own(tx.query('COMMIT')))
  if ('command' in answer && answer.command === 'ROLLBACK') throw rolledBack()
}

/** Lends a client, and rolls back after an error. A cancellation or a time-out closes its connection, which also rolls back. */
async function withClient<C extends PoolClient, T>(pool: Pool<C>, code: (tx: C) => Promise<T>): Promise<T> {
  const stop = stopSignal()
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
    throw destroyed && !(e instanceof Retry || e instanceof ActionFault) ? new Retry(e) : e
  } finally {
    stop.removeEventListener('abort', destroy)
    if (!destroyed) {
      client.off('error', destroy)
      client.release()
    }
  }
}

async function claim(tx: Queryable, id: string): Promise<KeyRow> {
  const { inv, root = inv, owner = '', prefix = '' } = context.getStore()!.run!.message
  const key = prefix + id
  const { rows } = await own(tx.query(claimKey, [key, inv, root, owner])).catch(e => {
    throw stateOf(e) === undefinedTable ? new PawlError('bad_method', `create the table pawl_transactions, with pawl database create: ${e}`) : e
  })
  const { state, result, xid, role, path } = rows[0]
  if (state === 'open') throw endedByCode(key)
  return {
    state,
    result,
    claim: other => claim(tx, other),
    checkNotPruned: () => checkNotPruned(tx, key),
    async store(text) {
      const [ofCode] = (await own(tx.query(swapSettings, [role, path, xid]))).rows
      const stored = ofCode && (await own(tx.query(storeResult, [ofCode.role, ofCode.path, text, key]))).rows[0]
      if (!stored) throw endedByCode(key)
    },
  }
}

async function checkNotPruned(tx: Queryable, key: string): Promise<void> {
  const { committed, owner = '', since = '-infinity' } = context.getStore()!.run!.message
  const holds = async (sql: string, values: string[]): Promise<boolean> => (await own(tx.query(sql, values))).rows[0].holds
  if (!committed && !(await holds(notesPruned, []) && await holds(prunedSince, [owner, since]))) return
  throw new ActionFault(`the key ${key} is missing from pawl_transactions, and may have been pruned: ` +
    'insert it with the result of its transaction, or with NULL if that has not committed, and resume the undo')
}

function endedByCode(key: string): ActionFault {
  return new ActionFault('the code of the transaction has committed or rolled back: leave that to Pawl. ' +
    `Then undo its statements, delete the key ${key} from pawl_transactions, and resume the invocation`)
}
