// Transactions in the application's own PostgreSQL as actions, and tells as a part of a transaction.

import { actorOf, targetOf } from './actor.js'
import type { Args, Method } from './calls.js'
import { act, actOnCopies, isOwner, transaction, undoneId, type ActOption as Option, type Owner, type WithDecimal } from './flow.js'
import type { DecimalResult } from '../values/decimal.js'
import { startOf } from './many.js'
import { exploration } from './process.js'
import { context } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { autocommits, queryableOf, sourceOf, type Drizzle, type Kysely, type OrmTransaction, type Prisma } from '../running/orms.js'
import { tryTransaction, type Isolation, type KeyRow, type Pool, type PoolClient, type Queryable, type Source } from '../running/transaction.js'
import { finish } from '../running/unfinished.js'
import { data, present } from '../values/data.js'
import { plainAnswer } from '../values/statements.js'
import { hasRule } from '../wire/edition.js'
import { ActionFault, PawlError } from '../wire/errors.js'
import { logOnce } from '../wire/logging.js'
import { fromRecorded, recorded } from '../wire/marks.js'
import { text, type Fn } from '../wire/messages.js'

/** The options of `database`. */
export type DatabaseOptions = { isolation?: Isolation }

const levels: Isolation[] = ['read committed', 'repeatable read', 'serializable']

/** A pool or an ORM whose transactions are actions. See `database`. */
export class Database<C> {
  readonly #source: Source<C>
  readonly #isolation: Isolation | undefined

  /** @internal */
  constructor(source: Source<C>, isolation: Isolation | undefined) {
    this.#source = source
    this.#isolation = isolation
  }

  /** Makes a result with a Decimal a compile error. */
  transact<T>(owner: Owner, name: string, code: (tx: C) => T, ...options: WithDecimal<T>): DecimalResult<T>
  transact<T>(name: string, code: (tx: C) => T, ...options: WithDecimal<T>): DecimalResult<T>
  /**
   * Runs code in a transaction, as the action with this name. Its statements commit once, together with its result,
   * however often the action is tried. If they have committed before, the stored result is returned instead.
   *
   * The client dies with the code, which must not commit or roll back. The code runs again after a serialization failure, a
   * deadlock, a time-out and a lost connection, so it should have no effect outside of the transaction. Any other
   * exception rolls the transaction back, and means the same as in `act`. The options are those of `act`; the method
   * that an undo names should call `revert`.
   */
  transact<T>(owner: Owner, name: string, code: (tx: C) => T, ...options: Option[]): Promise<Awaited<T>>
  transact<T>(name: string, code: (tx: C) => T, ...options: Option[]): Promise<Awaited<T>>
  transact(...args: unknown[]): Promise<unknown> {
    return actWith([...args, transaction], (name, code, key) => this.#commitOnce(name, code, key))
  }

  /** Makes a result with a Decimal a compile error. */
  transactOn<I, T>(name: string, code: (tx: C, input: I) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
  transactOn<I, T>(owner: Owner, name: string, code: (tx: C, input: I) => T, input: I, ...options: WithDecimal<T>): DecimalResult<T>
  /**
   * Is `transact` with an input, which must be data: `transactOn('status', setStatus, 'paid')` calls `setStatus(tx, 'paid')`.
   * Prefer it in a workflow, whose replay then finds the transaction by its name and its input, as with `actOn`.
   */
  transactOn<I, T>(name: string, code: (tx: C, input: I) => T, input: I, ...options: Option[]): Promise<Awaited<T>>
  transactOn<I, T>(owner: Owner, name: string, code: (tx: C, input: I) => T, input: I, ...options: Option[]): Promise<Awaited<T>>
  transactOn(...args: unknown[]): Promise<unknown> {
    const owner = isOwner(args[0]) ? args[0] : undefined
    const [name, code, input, ...options] = args.slice(owner ? 1 : 0) as [string, Fn, unknown, ...Option[]]
    if (typeof code !== 'function') throw new TypeError(`the transaction "${name}" needs a function, and then its input: write db.transactOn(name, (tx, input) => ..., input)`)
    const marked = [name, code, input, ...options, transaction]
    return actOnCopies(owner ? [owner, ...marked] : marked, (_, nextInput, key) => this.#commitOnce(name, (tx: C) => code(tx, nextInput()), key))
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
   * Takes back a transaction, in the method that the undo of its `transact` names. If that transaction has committed, the
   * code gets its result, and the statements of the code commit once. Otherwise the code does not run, and the
   * transaction can no longer commit. In the undo of a call or of a plain action, the code never runs. A second revert
   * of a committed transaction parks the undo, and so does a key whose row may have been pruned.
   */
  revert<T>(owner: Owner, name: string, code: (tx: C, result: T) => unknown, ...options: Option[]): Promise<void>
  revert<T>(name: string, code: (tx: C, result: T) => unknown, ...options: Option[]): Promise<void>
  revert(...args: unknown[]): Promise<unknown> {
    return actWith([...args, transaction], (_, code, key) => {
      if (!undoneId()) throw misuse('bad_method', 'revert works only in the method that the undo of a transaction names')
      const action = JSON.stringify(key)
      return tryTransaction(this.#source, this.#isolation, context.getStore()!.run!.message.inv, async (loan, receipt) => {
        if (receipt.state === 'committed' && receipt.result !== action) {
          throw new ActionFault('another revert has taken this transaction back: move the statements into that revert, or use transact for them')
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
  return fromRecorded(result)
}

/**
 * Makes the transactions of a pool of `pg` usable as actions: `const db = database(new pg.Pool())`. The database needs
 * the table that `pawl database schema` prints. Without an isolation level, transactions have that of the connection.
 */
export function database<C extends PoolClient>(pool: Pool<C>, options?: DatabaseOptions): Database<C>
/** Does the same for Drizzle on a pool of `pg`. The code gets a transaction of Drizzle. */
export function database<Tx>(orm: Drizzle<Tx>, options?: DatabaseOptions): Database<Tx>
/** Does the same for Kysely or Prisma. The code gets a transaction of that library. */
export function database<Tx>(orm: Kysely<Tx> | Prisma<Tx>, options?: DatabaseOptions): Database<Tx>
export function database(source: object, { isolation }: DatabaseOptions = {}): Database<unknown> {
  if (isolation !== undefined && !levels.includes(isolation)) throw new TypeError(`the isolation level is ${isolation}: use ${levels.join(', ')}`)
  return new Database(sourceOf(source), isolation)
}

const insertRow = `INSERT INTO pawl_outbox (type, id, method, input, labels)
SELECT $1, $2, $3, $4::text::json, $5::text::json FROM set_config('pawl.sender', $6, true)`
const sender = (): string => process.env['PAWL_APP'] ?? ''

/**
 * Tells a method if, and only if, an open transaction of pg, Drizzle, Kysely or Prisma commits: `await outbox(tx, order.place, input)`.
 * It inserts a row into `pawl_outbox`, and needs no engine. The engine relays the rows if it has the option `outbox`.
 */
export function outbox<I extends unknown[]>(tx: Queryable | OrmTransaction, method: Method<I>, ...input: Args<I>): Promise<void>
export async function outbox(tx: Queryable | OrmTransaction, method: Fn, input?: unknown): Promise<void> {
  const { to, method: name } = targetOf(method)
  await insert(tx, [
    ...to, name, input === undefined ? null : recorded(data('input', input)), JSON.stringify(context.getStore()?.labels ?? {}), sender(),
  ])
}

/**
 * Is `offer` as a part of an open transaction. To start a workflow with the offer, also pass its run to `outbox`.
 * `{ orStartNext: input }` stands for `{ orStart: input, nextRun: true }`. After the commit, `request` with the same key gets the run's reply.
 */
export async function outboxOffer(tx: Queryable | OrmTransaction, actor: object, name: string, value: unknown, options: { key?: string; orStartNext?: unknown } = {}): Promise<void> {
  const { key, orStartNext } = options
  const start = 'orStartNext' in options ? startOf(actor, orStartNext) : undefined
  const input = orStartNext === undefined ? undefined : recorded(data('input', orStartNext))
  const labels = { name: text('the name of an offer', name), key: key === undefined ? key : text('a key', key), input }
  await insert(tx, [...actorOf(actor), start ? '@offer_next_run' : '@offer', recorded(present('the offer', value)), JSON.stringify(labels), sender()])
}

/** Is `cancelRun` with `orWait` as a part of an open transaction. */
export async function outboxCancel(tx: Queryable | OrmTransaction, run: Fn, reason = ''): Promise<void> {
  await insert(tx, [...actorOf(run), '@cancel', JSON.stringify(reason && text('a reason', reason)), '{}', sender()])
}

async function insert(tx: object, row: unknown[]): Promise<void> {
  const problem = 'the outbox is used outside of a transaction, so no rollback takes its row back: give it the client that has sent BEGIN, or the tx of your ORM'
  const sql = queryableOf(tx)
  if (hasRule('mistakesStop') && autocommits(tx)) {
    await sql.query('SELECT 1') // a BEGIN that is not awaited may still be in the client's queue
    if (autocommits(tx)) throw misuse('bad_method', problem)
  }
  await sql.query(insertRow, row)
  if (!autocommits(tx)) return
  if (exploration.link) throw misuse('bad_method', problem)
  logOnce('warn', problem)
}
