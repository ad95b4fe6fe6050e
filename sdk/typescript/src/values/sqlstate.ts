// The errors of a database by their SQLSTATE, as in the table of docs/reference/database.md.

import { hasFailureForm } from '../wire/errors.js'
import type { Fields } from '../wire/messages.js'

type Class = 'final' | 'conflict' | 'outage' | 'overload'

export const undefinedTable = '42P01'
export const failedTransaction = '25P02'
const protocolViolation = '08P01' // such as a missing parameter

/** The prefixes of each class. The first match counts. */
const table: [Class, string[]][] = [
  ['final', [protocolViolation, '40002']],
  ['conflict', ['40001', '40P01']],
  ['outage', ['08', '40003', '53300', '57P']],
  ['overload', ['40', '53', '57', '58', '25006', '25P03', '25P04', '55P03']],
]

/** Returns the SQLSTATE of an error or of one of its causes, or '' if the server has not sent it. */
export function stateOf(e: unknown, depth = 0): string {
  if (typeof e !== 'object' || !e || hasFailureForm(e) || depth > 8) return ''
  const { severity, code, originalCode, meta, cause = Object(meta).driverAdapterError } = e as Fields
  if (code === protocolViolation && severity === 'FATAL') return '08006' // PgBouncer reports each lost connection in this way
  if (typeof originalCode === 'string' && originalCode.length === 5) return originalCode // of Prisma
  if ('clientVersion' in e && !cause) return stateOfEarlyPrisma(e as Fields)
  return severity && typeof code === 'string' && code.length === 5 ? code : stateOf(cause, depth + 1)
}

/** The codes by which Prisma before 7 reports the errors of its own queries. */
const prismaStates: Record<string, string> = {
  P2000: '22001', P2002: '23505', P2003: '23503', P2004: '23514', P2011: '23502', P2020: '22003', P2021: undefinedTable, P2022: '42703', P2034: '40001',
}

/** Prisma before 7 gives the SQLSTATE as a field for a raw query, and else only its own code or the text of its engine. */
function stateOfEarlyPrisma({ code, meta, message }: Fields): string {
  const raw = code === 'P2010' ? /^[0-9A-Z]{5}$/.exec(Object(meta).code)?.[0] : undefined
  return raw ?? prismaStates[String(code)] ?? /PostgresError \{ code: "([0-9A-Z]{5})"/.exec(String(message))?.[1] ?? ''
}

export function classOf(e: unknown): Class {
  const state = stateOf(e)
  return table.find(([, prefixes]) => prefixes.some(prefix => state.startsWith(prefix)))?.[0] ?? 'final'
}
