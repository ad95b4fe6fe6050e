// Actors by the values of the fields that `static indexes` of their class names.

import { refer, type Actor, type ActorClass, type Ref } from './actor.js'
import { request } from './request.js'
import { received } from '../values/data.js'
import { FormerNames } from '../values/former.js'
import { equalities, indexed } from '../values/indexes.js'
import { restored } from '../wire/marks.js'
import { nameOf } from './names.js'
import { text, type Fields } from '../wire/messages.js'
import type { TemporalValue } from '../wire/temporal.js'

type Scalar = string | number | boolean | bigint | Date | TemporalValue | null

/** The fields of A that can have an index. */
type Indexable<A> = { [F in keyof A]-?: A[F] extends Scalar | undefined ? F : never }[Exclude<keyof A, 'id'>] & string

/** The fields of A that a search can return. */
type Returnable<A> = { [F in keyof A]-?: A[F] extends Function ? never : F }[Exclude<keyof A, 'id'>] & string

type Where<A> = { [F in Indexable<A>]?: A[F] }

/** A value as JSON has it. */
type Recorded<V> = V extends Date | TemporalValue | bigint ? string : Exclude<V, undefined>

/** A range of values for `find`. `from` is included and `to` is not. Leave one out for an open range. */
export interface Range<V> {
  from?: V
  to?: V
}

/** The options of `find`. */
export interface FindOptions<A, K = never> {
  /** A value for each condition of the index, and for each of its fields before the one that is searched. */
  where?: Where<A>
  /** Reverses the order. */
  descending?: boolean
  /** Up to 32 durable fields that each result has, with or without an index. They are read as they are stored. */
  fields?: readonly K[]
  /** The `cursor` of the result behind which the search continues, in either direction. */
  after?: string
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

function condition(v: unknown): Fields {
  if (v === undefined) throw new TypeError('find needs a value; {} is the range of all values')
  if (v?.constructor !== Object || Object.keys(v).some(name => name !== 'from' && name !== 'to')) return { value: indexed(v) }
  const { from, to } = v as Range<unknown>
  return { from: indexed(from ?? undefined), below: indexed(to ?? undefined) }
}

/**
 * Finds the actors whose field has a value, or lies in a range `{ from, to }`. The class must list the field in `static indexes`.
 *
 * ```ts
 * for await (const { ref } of find(Order, 'status', 'waiting')) await ref.remind()
 * ```
 *
 * The order is by the field, by the later fields of its index, and then by id. Results are read in pages of 100. Each page is a snapshot of
 * the stored state, but the whole iteration is not. With the option `fields`, each result has `fields`, which lacks those that the actor has not stored.
 */
export async function* find<A extends Actor, F extends Indexable<A>, K extends Returnable<A> = never>(
  type: abstract new () => A, field: F, value: A[F] | Range<A[F]>, options: FindOptions<A, K> = {},
): AsyncGenerator<Found<A, Recorded<A[F]>> & { readonly fields: Pick<A, K> }> {
  const { where, descending, fields, after } = options
  const search = {
    ...condition(value),
    having: equalities(where),
    descending: descending ? true : undefined,
    fields: fields?.map(name => text('a field', name)),
    cursor: after ? text('a cursor', after) : undefined,
  }
  type Result = Found<A, Recorded<A[F]>> & { fields: Pick<A, K> }
  for await (const { values, ...hit } of hits<Result & { values?: string }>('select', type, field, search)) {
    yield { ...hit, ref: refer<A>(type, hit.id), ...(fields && { fields: fieldsOf(type, values) as Pick<A, K> }) }
  }
}

/** Decodes the fields of a hit. */
function fieldsOf(type: Function, values: string | undefined): Fields {
  const state = values ? restored(JSON.parse(values)).state : undefined
  return Object.fromEntries(Object.entries(state ?? {}).map(([name, stored]) => {
    const value = received(name, stored)
    return [name, FormerNames.of(name, (type as ActorClass).was, type.prototype)?.present(value) ?? value]
  }))
}

/** Counts the actors for each value of a field: `await count(Order, 'status')`. The class must list the field in `static indexes`. */
export async function count<A extends Actor, F extends Indexable<A>>(
  type: abstract new () => A, field: F, { where }: Pick<FindOptions<A>, 'where'> = {},
): Promise<Map<Recorded<A[F]>, number>> {
  const counts = new Map<Recorded<A[F]>, number>()
  for await (const hit of hits<{ value: Recorded<A[F]>; count: number }>('count', type, field, { having: equalities(where) })) counts.set(hit.value, hit.count)
  return counts
}
