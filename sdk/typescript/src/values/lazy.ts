// Recognizes the values whose work begins only when they are read.

import { types } from 'node:util'

export interface Observable {
  subscribe(observer: { error(e: unknown): void; complete(): void }): { unsubscribe(): void }
}

/** Reports whether v is an Observable as RxJS has them. A Subject and a store are not, since they stand for no work and need not end. */
export function isObservable(v: unknown): v is Observable {
  const { subscribe, forEach, next } = Object(v) as Record<string, unknown>
  return typeof subscribe === 'function' && typeof forEach === 'function' && !next
}

/** Returns the end of the error for a lazy value in the place of data. */
export function lazyFlaw(v: unknown): string | undefined {
  if (isObservable(v)) return 'is an Observable, which does nothing without a subscriber: await lastValueFrom(...) of it'
  return types.isGeneratorObject(v) ? 'is a generator, which runs only while it is read: collect its items in an array' : undefined
}
