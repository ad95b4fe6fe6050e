// Actors by the value of a field that `static indexes` of their class names.

import { refer, type Actor, type Ref } from './actor.js'
import { request } from './request.js'
import { data } from '../values/data.js'
import { Marked } from '../wire/marks.js'
import { nameOf } from './names.js'
import { text, type Fields } from '../wire/messages.js'
import type { TemporalValue } from '../wire/temporal.js'

type Scalar = string | number | boolean | bigint | Date | TemporalValue | null

/** The fields of A that can have an index. */
type Indexable<A> = { [F in keyof A]-?: A[F] extends Scalar | undefined ? F : never }[Exclude<keyof A, 'id'>] & string

/** A value as JSON has it. */
type Recorded<V> = V extends Date | TemporalValue | bigint ? string : Exclude<V, undefined>

/** A range of values for `find`. `from` is included and `to` is not. Leave one out for an open range. */
export interface Range<V> {
  from?: V
  to?: V
}

/** An actor that `find` returns, with the value of the searched field. */
export interface Found<A, V> {
  readonly id: string
  readonly ref: Ref<A>
  readonly value: V
  /** Pass this as the option `after` of `find` to continue after this actor. It is valid in any process. */
  readonly cursor: string
}

async function* hits<H>(op: string, type: Function, field: string, more?: Fields): AsyncGenerator<H> {
  for (;;) {
    const page = await request<{ items: H[]; next?: string }>({ op, type: nameOf(type), name: text('a field', field), ...more })
    yield* page.items
    if (!page.next) return
    more = { ...more, cursor: page.next }
  }
}

function encode(v: unknown): unknown {
  const encoded = data('the value', v)
  return encoded instanceof Marked ? encoded.plain : encoded
}

function condition(v: unknown): Fields {
  if (v === undefined) throw new TypeError('find needs a value; {} is the range of all values')
  if (v?.constructor !== Object || Object.keys(v).some(name => name !== 'from' && name !== 'to')) return { value: encode(v) }
  const { from, to } = v as Range<unknown>
  return { from: encode(from ?? undefined), below: encode(to ?? undefined) }
}

/**
 * Finds the actors whose field has a value, or lies in a range `{ from, to }`. The class must list the field in `static indexes`.
 *
 * ```ts
 * for await (const { ref } of find(Order, 'status', 'waiting')) await ref.remind()
 * ```
 *
 * The order is by value, and then by id. Results are read in pages of 100. Each page is a snapshot of the stored state, but the whole
 * iteration is not.
 */
export async function* find<A extends Actor, F extends Indexable<A>>(
  type: abstract new () => A, field: F, value: A[F] | Range<A[F]>, { after }: { after?: string } = {},
): AsyncGenerator<Found<A, Recorded<A[F]>>> {
  const search = { ...condition(value), cursor: after ? text('a cursor', after) : undefined }
  for await (const hit of hits<Found<A, Recorded<A[F]>>>('select', type, field, search)) yield { ...hit, ref: refer<A>(type, hit.id) }
}

/** Counts the actors for each value of a field: `await count(Order, 'status')`. The class must list the field in `static indexes`. */
export async function count<A extends Actor, F extends Indexable<A>>(type: abstract new () => A, field: F): Promise<Map<Recorded<A[F]>, number>> {
  const counts = new Map<Recorded<A[F]>, number>()
  for await (const hit of hits<{ value: Recorded<A[F]>; count: number }>('count', type, field)) counts.set(hit.value, hit.count)
  return counts
}
