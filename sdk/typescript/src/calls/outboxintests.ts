// Tells the engine of a test about each row of the outbox, so that it sends the row after the commit.

import { outside } from '../running/context.js'
import { engineOfTests } from '../wire/transport.js'
import { configuredOutbox, exploration, link } from './process.js'

/** @internal */
export const returningReceipt = `
RETURNING concat_ws(' ', key, pg_current_xact_id(), tableoid, (SELECT oid FROM pg_database WHERE datname = current_database()),
extract(epoch FROM pg_postmaster_start_time())) AS receipt`

/** @internal */
export const isInTest = (): boolean => !!(exploration.link ?? engineOfTests())

/** A client of pg, also that below Drizzle, shows where it is connected to. Kysely and Prisma hide their clients. */
function urlOf(tx: Record<string, any>): string {
  const { host, port, user, password, database } = tx._?.session?.client ?? ('escapeIdentifier' in tx ? tx : {})
  if (typeof host !== 'string') return ''
  const settings = Object.entries({ host, port, user, password }).filter(([, value]) => value && typeof value !== 'function')
  return `postgres:///${encodeURIComponent(database)}?${settings.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`
}

/** @internal Takes the rows of an insert with `returningReceipt`. */
export function announce(tx: object, rows: { receipt?: string }[] | undefined): void {
  const text = rows?.[0]?.receipt
  if (!text) return // a fake
  const urls = [urlOf(tx), ...configuredOutbox()]
  outside(() => link().request({ op: 'outbox_row', text, urls })).catch(() => {}) // the engine reports a row that it cannot send
}
