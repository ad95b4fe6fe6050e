// Transactions in the application's own PostgreSQL as actions, and tells as a part of a transaction.

import { actorOf, targetOf } from './actor.js'
import type { Args, Method } from './calls.js'
import { act, actOnCopies, isOwner, transaction, undoneId, type ActOption as Option, type Around, type NameIfDecimal, type Owner, type Several, type WithDecimal } from './flow.js'
import type { DecimalResult } from '../values/decimal.js'
import { startOf } from './many.js'
import { announce, isInTest, returningReceipt } from './outboxintests.js'
import { exploration } from './process.js'
import { context } from '../running/context.js'
import { addDatabase } from '../running/databases.js'
import { misuse } from '../running/misuse.js'
import { autocommits, queryableOf, sourceOf, type Drizzle, type Kysely, type OrmTransaction, type Prisma } from '../running/orms.js'
import { tryTransaction, type Isolation, type KeyRow, type Pool, type PoolClient, type Queryable, type Source } from '../running/transaction.js'
import { finish } from '../running/unfinished.js'
import { data, present } from '../values/data.js'
import { plainAnswer } from '../values/statements.js'
import { ActionFault, PawlError } from '../wire/errors.js'
import { logOnce } from '../wire/logging.js'
import { fromRecorded, recorded } from '../wire/marks.js'
import { text, type Fn } from '../wire/messages.js'

/** The options of `database`. Without `isolation`, transactions use the connection's isolation level. */
export type DatabaseOptions = { isolation?: Isolation }

const levels: Isolation[] = ['read committed', 'repeatable read', 'serializable']

/** Your PostgreSQL pool or ORM, wrapped so that each transaction is a step that commits exactly once. Create it with `database`. */
export class Database<C> {
  readonly #source: Source<C>
  readonly #isolation: Isolation | undefined

  /** @internal */
  constructor(source: Source<C>, isolation: Isolation | undefined) {
    this.#source = source
    this.#isolation = isolation
  }

  /** Pawl cannot record a `Decimal`, so this overload makes such a result a compile error. Convert the value, for example with `toFixed()`. */
  transact<T>(owner: Owner, name: string, code: (tx: C) => T, ...options: WithDecimal<T>): DecimalResult<T>
  transact<T>(name: string, code: (tx: C) => T, ...options: WithDecimal<T>): DecimalResult<T>
  /**
   * In a method: runs `code` in a database transaction that commits exactly once: `await db.transact(this, 'book', tx => tx.query(...))`.
   * Pawl stores the result in the same transaction, so a retry after a crash returns that result and does not run your statements again.
   *
   * - Do not commit or roll back yourself, and do not use `tx` after `code` returns.
   * - Have no side effects outside of the transaction, because `code` runs again after a serialization failure, a deadlock, a timeout or a
   *   lost connection.
   * - Any other exception rolls the transaction back, and is then treated as in `act`.
   *
   * The options are those of `act`. If you add an undo, its method should call `revert`.
   */
  transact<T>(owner: Owner, name: string, code: (tx: C) => T, ...options: Option[]): Promise<Awaited<T>>
  /** In a workflow: runs `code` in a database transaction that commits exactly once. Prefer `transactOn`, which also checks the input in a replay. */
  transact<T>(name: string, code: (tx: C) => T, ...options: Option[]): Promise<Awaited<T>>
  transact(...args: unknown[]): Promise<unknown> {
    return actWith([...args, transaction], (name, code, key) => this.#commitOnce(name, code, key))
  }

  /** Pawl cannot record a `Decimal`, so this overload makes such a result a compile error. Convert the value, for example with `toFixed()`. */
  transactOn<I, T>(name: string, code: (tx: C, input: I) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
  transactOn<I, T>(owner: Owner, name: string, code: (tx: C, input: I) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
  /**
   * In a workflow: runs a database transaction that commits exactly once. `await db.transactOn('status', setStatus, 'paid')` calls
   * `setStatus(tx, 'paid')`.
   *
   * The arguments must be data. As with `actOn`, a replay matches the step by its name and its arguments. The rules of `transact` apply: do not
   * commit or roll back yourself, and have no side effects outside of the transaction.
   */
  transactOn<I, T>(name: string, code: (tx: C, input: I) => T, input: I, ...options: Option[]): Promise<Awaited<T>>
  /** `transactOn` for a method, which passes `this` first, or for a task in a shared queue, which passes its workflow's run. */
  transactOn<I, T>(owner: Owner, name: string, code: (tx: C, input: I) => T, input: I, ...options: Option[]): Promise<Awaited<T>>
  /** Makes a result with a `Decimal` a compile error, as above. */
  transactOn<R extends Several, T>(name: NameIfDecimal<T, R>, code: (...args: Around<[tx: C], R, []>) => T, ...rest: R): DecimalResult<T>
  transactOn<R extends Several, T>(owner: Owner, name: NameIfDecimal<T, R>, code: (...args: Around<[tx: C], R, []>) => T, ...rest: R): DecimalResult<T>
  /** Runs `code(tx, a, b)` in a transaction that commits exactly once. The options follow the arguments. */
  transactOn<R extends Several, T>(name: string, code: (...args: Around<[tx: C], R, []>) => T, ...rest: R): Promise<Awaited<T>>
  transactOn<R extends Several, T>(owner: Owner, name: string, code: (...args: Around<[tx: C], R, []>) => T, ...rest: R): Promise<Awaited<T>>
  /** Takes the types of several arguments from the function, as a literal inside an object needs. */
  transactOn<P extends unknown[], T>(name: string, code: (tx: C, ...args: P) => T, ...rest: NoInfer<[...P, ...Exclude<Option, undefined>[]] & Several>): Promise<Awaited<T>>
  transactOn<P extends unknown[], T>(owner: Owner, name: string, code: (tx: C, ...args: P) => T, ...rest: NoInfer<[...P, ...Exclude<Option, undefined>[]] & Several>): Promise<Awaited<T>>
  transactOn(...args: unknown[]): Promise<unknown> {
    const owner = isOwner(args[0]) ? args[0] : undefined
    const [name, code, input, ...options] = args.slice(owner ? 1 : 0) as [string, Fn, unknown, ...Option[]]
    if (typeof code !== 'function') throw new TypeError(`the transaction "${name}" needs a function, and then its input: write db.transactOn(name, (tx, input) => ..., input)`)
    const marked = [name, code, input, ...options, transaction]
    return actOnCopies(owner ? [owner, ...marked] : marked, (_, nextArguments, key) => this.#commitOnce(name, (tx: C) => code(tx, ...nextArguments()), key))
  }

  #commitOnce(name: string, code: Fn, key: string): Promise<unknown> {
    return tryTransaction(this.#source, this.#isolation, key, async (loan, row) => {
      if (row.state !== 'new') return resultOf(row)
      const value = plainAnswer(await loan.run(code))
      await row.store(recorded(present(`the result of the transaction "${name}"`, value)))
      return value
    })
  }

  /**
   * Undoes a transaction exactly once. Call it in the method that you named as the undo of a `transact`.
   *
   * If that transaction committed, `code` gets its result, and your statements commit once. If it did not commit, `code` does not run, and
   * Pawl makes sure that the transaction can never commit later. In the undo of a call or of an ordinary action, `code` never runs.
   *
   * Pawl parks the undo if you revert a committed transaction a second time, or if its row in `pawl_transactions` may have been pruned.
   */
  revert<T>(owner: Owner, name: string, code: (tx: C, result: T) => unknown, ...options: Option[]): Promise<void>
  /** `revert` without an owner. A method of an actor must pass `this` first. */
  revert<T>(name: string, code: (tx: C, result: T) => unknown, ...options: Option[]): Promise<void>
  revert(...args: unknown[]): Promise<unknown> {
    return actWith([...args, transaction], (_, code, key) => {
      if (!undoneId()) throw misuse('bad_method', 'revert works only in the method that the undo of a transaction names')
      const action = JSON.stringify(key)
      return tryTransaction(this.#source, this.#isolation, context.getStore()!.run!.message.inv, async (loan, receipt) => {
        if (receipt.state === 'committed' && receipt.result !== action) {
          throw new ActionFault('another revert already undid this transaction: move the statements into that revert, or use transact for them')
        }
        if (receipt.state !== 'new') return
        const undone = await receipt.claim(undoneId())
        if (undone.state === 'new') await undone.checkNotPruned()
        const committed = undone.state === 'committed'
        if (committed) await loan.run(tx => finish(code(tx, resultOf(undone))))
        await receipt.store(committed ? action : null)
        await undone.store(null)
      })
    })
  }
}

/** Calls act with the arguments of transact or revert, and with `perform` in place of their code. */
function actWith(args: unknown[], perform: (name: string, code: Fn, key: string) => unknown): Promise<unknown> {
  const owner = isOwner(args[0]) ? args[0] : undefined
  const [name, code, ...options] = args.slice(owner ? 1 : 0) as [string, Fn, ...Option[]]
  if (typeof code !== 'function') throw new TypeError(`the transaction "${name}" needs a function: write db.transact(this, name, tx => ...)`)
  const oneTry = (key: string) => perform(name, code, key)
  return owner ? act(owner, name, oneTry, ...options) : act(name, oneTry, ...options)
}

function resultOf({ result }: KeyRow): unknown {
  if (result === null) throw new PawlError('bad_method', 'the key of the transaction is closed: its undo has run')
  if (result === 'erased') throw new ActionFault('the transaction has committed, and an erasure has removed its result: erase this invocation too, or skip it')
  return fromRecorded(result)
}

/**
 * Wraps a `pg` pool, so that your transactions become steps that commit exactly once: `const db = database(new pg.Pool())`. Then use
 * `db.transactOn` in a workflow, or `db.transact` in a method.
 *
 * Pawl needs a table in that database. Create it with `pawl database create`, or put the output of `pawl database schema` in a migration.
 */
export function database<C extends PoolClient>(pool: Pool<C>, options?: DatabaseOptions): Database<C>
/** Wraps Drizzle (on a `pg` pool), so that your transactions become steps that commit exactly once. Your code gets a Drizzle transaction. */
export function database<Tx>(orm: Drizzle<Tx>, options?: DatabaseOptions): Database<Tx>
/** Wraps Kysely or Prisma, so that your transactions become steps that commit exactly once. Your code gets a transaction of that library. */
export function database<Tx>(orm: Kysely<Tx> | Prisma<Tx>, options?: DatabaseOptions): Database<Tx>
export function database(source: object, { isolation }: DatabaseOptions = {}): Database<unknown> {
  if (isolation !== undefined && !levels.includes(isolation)) throw new TypeError(`the isolation level is ${isolation}: use ${levels.join(', ')}`)
  const transactions = sourceOf(source)
  addDatabase(source, transactions)
  return new Database(transactions, isolation)
}

const insertRow = `INSERT INTO pawl_outbox (type, id, method, input, labels)
SELECT $1, $2, $3, $4::text::json, $5::text::json FROM set_config('pawl.sender', $6, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes`
const sender = (): string => process.env['PAWL_APP'] ?? ''

/**
 * Starts a workflow or calls a method if, and only if, your own database transaction commits: `await outbox(tx, order.ref(id), input)`. Use
 * it instead of `start` after a commit, where a crash between the two would lose the start.
 *
 * `tx` is an open transaction of pg, Drizzle, Kysely or Prisma. The call only inserts a row into `pawl_outbox`, so it needs no connection
 * to Pawl. The engine delivers the rows only if you set its option `outbox`.
 */
export function outbox<I extends unknown[]>(tx: Queryable | OrmTransaction, method: Method<I>, ...input: Args<I>): Promise<void>
export async function outbox(tx: Queryable | OrmTransaction, method: Fn, input?: unknown): Promise<void> {
  const { to, method: name } = targetOf(method)
  await insert(tx, [
    ...to, name, input === undefined ? null : recorded(data('input', input)), JSON.stringify(context.getStore()?.labels ?? {}), sender(),
  ])
}

/**
 * Sends an event, as `offer` does, if and only if your own database transaction commits. See `outbox` for the setup.
 *
 * To also start the workflow, call `outbox` in the same transaction. `{ orStartNext: input }` means the same as
 * `{ orStart: input, nextRun: true }` in `offer`. If you need the run's reply, call `request` with the same key after the commit.
 */
export async function outboxOffer(tx: Queryable | OrmTransaction, actor: object, name: string, value: unknown, options: { key?: string; orStartNext?: unknown } = {}): Promise<void> {
  const { key, orStartNext } = options
  const start = 'orStartNext' in options ? startOf(actor, orStartNext) : undefined
  const input = orStartNext === undefined ? undefined : recorded(data('input', orStartNext))
  const labels = { name: text('the name of an event', name), key: key === undefined ? key : text('a key', key), input }
  await insert(tx, [...actorOf(actor), start ? '@offer_next_run' : '@offer', recorded(present('the event', value)), JSON.stringify(labels), sender()])
}

/** Cancels a workflow run, as `cancelRun` with `orWait` does, if and only if your own database transaction commits. See `outbox` for the setup. */
export async function outboxCancel(tx: Queryable | OrmTransaction, run: Fn, reason = ''): Promise<void> {
  await insert(tx, [...actorOf(run), '@cancel', JSON.stringify(reason && text('a reason', reason)), '{}', sender()])
}

async function insert(tx: object, row: unknown[]): Promise<void> {
  const problem = 'the outbox is used outside of a transaction, so a rollback would not remove its row: give it the client that has sent BEGIN, or the tx of your ORM'
  const sql = queryableOf(tx)
  if (autocommits(tx)) {
    await sql.query('SELECT 1') // a BEGIN that is not awaited may still be in the client's queue
    if (autocommits(tx)) throw misuse('bad_method', problem)
  }
  if (isInTest()) announce(tx, (await sql.query(insertRow + returningReceipt, row))?.rows)
  else await sql.query(insertRow, row)
  if (!autocommits(tx)) return
  if (exploration.link) throw misuse('bad_method', problem)
  logOnce('warn', problem)
}
