// The entries that the log of an actor or a run has now.

import { received } from '../values/data.js'
import { restore } from '../wire/marks.js'
import { logOf, type LogRef } from './actor.js'
import { request } from './request.js'

interface Page {
  items: { position: number; value?: unknown; marks?: string }[]
  next?: string
}

/**
 * Yields the committed entries of an actor's log with their positions, from a position on. It ends with the entry that was the last one when it began.
 *
 * ```ts
 * for await (const [position, message] of readLog(Chat.ref(id).messages)) write(position, message)
 * ```
 *
 * Clients, methods and actions can use it. A workflow reads a log in an action. To wait for further entries, a client uses `follow`.
 */
export function readLog<V>(log: LogRef<V>, from?: number): AsyncGenerator<[number, V]>
/** Reads the log of a workflow's run in the same way: `readLog<Line>(report.ref(id))`. It throws the error `not_found` if there is no such run. */
export function readLog<V = unknown>(run: (input: never) => Promise<unknown>, from?: number): AsyncGenerator<[number, V]>
export async function* readLog<V>(log: object, from = 1): AsyncGenerator<[number, V]> {
  const { names, ...named } = logOf(log, 'readLog')
  if (!Number.isSafeInteger(from)) throw new TypeError(`readLog takes the position of the first entry, which is an integer, and got ${String(from)}`)
  for (let cursor: string | undefined = ''; cursor !== undefined; ) {
    const page: Page = await request<Page>({ op: 'read_log', ...named, position: from, cursor })
    for (const { position, value, marks } of page.items) {
      const entry = received('the entry', restore(value, marks)) as V
      yield [position, names ? names.present(entry) : entry]
    }
    cursor = page.next
  }
}
