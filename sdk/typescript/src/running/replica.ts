// Notices a commit that was canceled while it waited for a synchronous replica. The Go package database explains the case.

import type { EventEmitter } from 'node:events'
import { Retry } from '../wire/errors.js'
import { setTimeout } from '../wire/timers.js'

const unconfirmed = (): Retry => new Retry('no synchronous replica has confirmed the commit: start the replica, or clear synchronous_standby_names')

/** Returns the result of a commit on a client of pg. The warning has no code of its own, and the server translates its text. */
export async function confirmedByReplica<T>(client: object, commit: () => Promise<T>): Promise<T> {
  const sources: unknown[] = []
  const note = ({ routine }: { routine?: string }): number => sources.push(routine)
  const events = client as EventEmitter
  events.on('notice', note)
  const answer = await commit().finally(() => events.off('notice', note))
  if (sources.includes('SyncRepWaitForLSN')) throw unconfirmed()
  return answer
}

const endOfTransaction = `SELECT pg_xact_status($2::text::xid8) AS status, lsn::text,
lsn IS NULL OR COALESCE(substring(names FROM '(\\d+)\\s*\\(')::int, 1) <= (SELECT count(*) FROM pg_stat_replication
WHERE sync_state IN ('sync', 'quorum') AND write_lsn >= lsn OR state IS NULL AND (names LIKE '%*%' OR strpos(names, lower(application_name)) > 0)) AS reached
FROM lower(current_setting('synchronous_standby_names')) AS names, LATERAL (SELECT CASE WHEN names <> '' AND NOT pg_is_in_recovery()
AND current_setting('synchronous_commit') <> 'local' THEN COALESCE($1::text::pg_lsn, pg_current_wal_flush_lsn()) END AS lsn) AS written`

/** Reports whether the transaction of an ORM that hides the server's answer has committed. The replicas get two seconds to reach that commit. */
export async function hasCommitted(query: (sql: string, values: unknown[]) => Promise<{ rows: any[] }>, xid: string): Promise<boolean> {
  let position: string | null = null
  for (let pause = 1; pause < 4000; pause *= 2) {
    const [{ status, lsn, reached }] = (await query(endOfTransaction, [position, xid])).rows as [{ status: string; lsn: string; reached: boolean }]
    if (status === 'aborted' || reached) return status !== 'aborted'
    position = lsn
    await new Promise(resolve => setTimeout(resolve, pause))
  }
  throw unconfirmed()
}
