// The answers of pg, Drizzle and Kysely to statements that select nothing. They are instances of classes, and so no data.

import type { Fields } from '../wire/messages.js'

const isPgResult = (v: Fields): boolean => typeof v['addCommandComplete'] === 'function' && Array.isArray(v['rows'])

/** The fields of Kysely's InsertResult, UpdateResult, DeleteResult and MergeResult. A minifier changes the names of the classes. */
const kyselyCounts = ['numInsertedOrUpdatedRows', 'numUpdatedRows', 'numDeletedRows', 'numChangedRows']

/** Returns such an answer, or a list of them, as plain objects with its counts and rows. Other values stay as they are. */
export function plainAnswer(value: unknown): unknown {
  if (Array.isArray(value)) return value.length > 0 && value.every(isAnswer) ? value.map(plainAnswer) : value
  if (!isAnswer(value)) return value
  return isPgResult(value) ? { command: value['command'], rowCount: value['rowCount'], rows: value['rows'] } : { ...value }
}

function isAnswer(value: unknown): value is Fields {
  if (typeof value !== 'object' || !value || Object.getPrototypeOf(value) === Object.prototype) return false
  return isPgResult(value as Fields) || kyselyCounts.some(count => Object.hasOwn(value, count))
}
