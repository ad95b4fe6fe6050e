// The values of Temporal. Their types are structural, so that a program compiles without the library esnext.temporal.

import { types } from 'node:util'

const kinds = ['Instant', 'ZonedDateTime', 'PlainDate', 'PlainTime', 'PlainDateTime', 'PlainYearMonth', 'PlainMonthDay', 'Duration'] as const

type Kind = (typeof kinds)[number]

/** An instance of one of Temporal's classes. */
export interface TemporalValue<K extends Kind = Kind> {
  readonly [Symbol.toStringTag]: `Temporal.${K}`
}

/** A point in time: a `Date`, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type Time = Date | TemporalValue<'Instant' | 'ZonedDateTime'>

/** @internal Returns the name of a value's class in Temporal. A subclass has none, since it would not come back. */
export function kindOf(v: unknown): Kind | undefined {
  if (typeof v !== 'object' || !v || !globalThis.Temporal) return undefined // some builds of Node have no Temporal
  const tag: unknown = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(v) ?? {}, Symbol.toStringTag)?.value
  return tag ? kinds.find(kind => tag === `Temporal.${kind}`) : undefined
}

/** @internal Returns a time as a Date, or undefined for any other value. It rounds up, so that no wait ends early. */
export function dateOf(v: unknown): Date | undefined {
  if (types.isDate(v)) return v
  const kind = kindOf(v)
  if (kind?.startsWith('Plain')) throw new TypeError(`${v} has no time zone, so it is no point in time: use a Temporal.ZonedDateTime or a Temporal.Instant`)
  if (kind !== 'Instant' && kind !== 'ZonedDateTime') return undefined
  const { epochMilliseconds, epochNanoseconds } = v as Temporal.Instant
  return new Date(epochMilliseconds + (epochNanoseconds % 1_000_000n === 0n ? 0 : 1))
}

/** @internal Returns the name of the zone of a ZonedDateTime, unless that is only an offset. */
export function zoneOf(v: unknown): string | undefined {
  const zone = kindOf(v) === 'ZonedDateTime' ? (v as Temporal.ZonedDateTime).timeZoneId : undefined
  return zone && /^[+-]/.test(zone) ? undefined : zone
}

/** @internal Returns a value as the text that other languages see, and the notes that bring it back. */
export function writeTemporal(kind: Kind, v: object): [text: string, notes: string[]] {
  if (kind === 'ZonedDateTime') {
    const time = v as Temporal.ZonedDateTime
    const offset = time.offsetNanoseconds / 1e9
    const text = time.toInstant().toString({ timeZone: offset % 60 === 0 ? time.offset : 'UTC' }) // RFC 3339 has no seconds there
    return [text, [`T${kind} ${time.timeZoneId} ${time.calendarId}`, `t${offset} ${zoneOf(time) ?? ''}`]]
  }
  if (kind !== 'Duration') return [String(v), [`T${kind}`]]
  const { seconds, milliseconds, microseconds, nanoseconds } = v as Temporal.Duration // its text has only their sum
  return [String(v), [milliseconds || microseconds || nanoseconds ? `T${kind} ${seconds} ${milliseconds} ${microseconds} ${nanoseconds}` : `T${kind}`]]
}

/** @internal Returns the value of a text. The note is the first of `writeTemporal` without its T, or only a kind. */
export function readTemporal(note: string, text: unknown): unknown {
  if (typeof text !== 'string') throw new TypeError(`it is no Temporal.${note}`)
  const [kind, ...parts] = note.split(' ') as [Kind, ...string[]]
  if (kind === 'ZonedDateTime' && parts.length > 0) return Temporal.Instant.from(text).toZonedDateTimeISO(parts[0]!).withCalendar(parts[1]!)
  if (kind === 'ZonedDateTime' && !text.includes('[')) return Temporal.Instant.from(text).toZonedDateTimeISO(text) // its offset is its zone
  if (kind !== 'Duration' || parts.length === 0) return Temporal[kind].from(text)
  const [seconds, milliseconds, microseconds, nanoseconds] = parts.map(Number)
  return Temporal.Duration.from(text).with({ seconds, milliseconds, microseconds, nanoseconds })
}
