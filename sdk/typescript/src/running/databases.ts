// The databases of this process, in which an erasure removes the results of transactions.

import type { Fields, Message } from '../wire/messages.js'
import { outside } from './context.js'
import type { Source } from './transaction.js'

const sources = new WeakMap<object, Source<unknown>>()
const handles = new Set<WeakRef<object>>()

/** @internal Remembers the source of a pool or an ORM for as long as that exists. */
export function addDatabase(handle: object, source: Source<unknown>): void {
  if (!sources.has(handle)) handles.add(new WeakRef(handle))
  sources.set(handle, source)
}

const isClosed = (e: unknown): boolean => /after calling end on the pool|driver has already been destroyed/.test(`${e} ${(e as Error | undefined)?.cause}`)

async function hasErased(source: Source<unknown>, statement: string): Promise<boolean> {
  try {
    await outside(() => source(undefined, sql => sql.query(statement)))
    return true
  } catch (e) {
    if (isClosed(e)) return false
    throw e
  }
}

/** @internal Returns the answer to the op erase. */
export async function eraseResults(m: Message): Promise<Fields> {
  let databases = 0
  try {
    for (const ref of handles) {
      const handle = ref.deref()
      if (!handle) handles.delete(ref)
      else if (await hasErased(sources.get(handle)!, m.text!)) databases++
    }
    return { op: 'erased', run: m.run, databases }
  } catch (e) {
    return { op: 'erased', run: m.run, error: { message: String(e).slice(0, 500) } }
  }
}
