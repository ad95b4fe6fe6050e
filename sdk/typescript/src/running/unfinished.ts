// Finishes the work that an undo function or a revert returns instead of doing it.
// Nothing records their results, so no check of data refuses an Observable or a generator there.

import { types } from 'node:util'
import { isObservable, type Observable } from '../values/lazy.js'
import { signal } from './context.js'

/** Waits for the work in a result, and throws its first error. */
export async function finish(result: unknown): Promise<void> {
  const value = await result
  if (isObservable(value)) await drain(value, signal())
  else if (types.isGeneratorObject(value)) for await (const part of value) await finish(part)
  else if (Array.isArray(value)) {
    for (const end of await Promise.allSettled(value.map(finish))) if (end.status === 'rejected') throw end.reason
  }
}

async function drain(source: Observable, stop: AbortSignal): Promise<void> {
  stop.throwIfAborted()
  let abort = (): void => {}
  await new Promise<void>((complete, error) => {
    const subscription = source.subscribe({ error, complete })
    abort = () => {
      error(stop.reason)
      subscription.unsubscribe()
    }
    stop.addEventListener('abort', abort)
  }).finally(() => stop.removeEventListener('abort', abort))
}
