// Numbers and times as text. Durations are in milliseconds, unless a name says otherwise.
import { now } from './api.js'

const numbers = new Intl.NumberFormat('en-US')
const times = new Intl.DateTimeFormat('en-GB', { timeStyle: 'long' })
const days = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' })

export const number = n => numbers.format(n)
export const rate = n => (n < 10 ? n.toFixed(n > 0 && n < 0.1 ? 2 : 1) : number(Math.round(n)))
export const many = (n, one, more = one + 's') => `${number(n)} ${n === 1 ? one : more}`
export const bytes = n => (n < 1 << 10 ? many(n, 'byte') : n < 1 << 20 ? Math.round(n / 1024) + ' KiB' : (n / (1 << 20)).toFixed(1) + ' MiB')
export const sum = (list, of = x => x) => list.reduce((total, x) => total + of(x), 0)
export const most = (list, of) => list.reduce((best, x) => (of(x) > of(best) ? x : best), list[0])
export const percent = (part, whole) => (whole ? (100 * part) / whole : 0) + '%'

/** Parses a time of /v1 with the fraction of its millisecond; undefined stays undefined. */
export const time = text => text && Date.parse(text) + Number('0.' + (/\.\d{3}(\d+)/.exec(text)?.[1] ?? 0))

export function duration(ms) {
  if (!Number.isFinite(ms)) return '–'
  if (ms < 0.0005) return '0'
  if (ms < 0.9995) return Math.round(ms * 1000) + ' µs'
  if (ms < 999.5) return Math.round(ms) + ' ms'
  if (ms < 9950) return (ms / 1000).toFixed(1) + ' s'
  const s = Math.round(ms / 1000)
  const both = (n, per, large, small) => `${Math.floor(n / per)} ${large}` + (n % per ? ` ${n % per} ${small}` : '')
  if (s < 60) return s + ' s'
  if (s < 3600) return both(s, 60, 'min', 's')
  return s < 86400 ? both(Math.round(s / 60), 60, 'h', 'min') : both(Math.round(s / 3600), 24, 'd', 'h')
}

export const nanoseconds = ns => duration(ns / 1e6)

/** Returns the time of day and its zone, with the date if it is not today. */
export function clock(when) {
  if (!when) return '–'
  const date = new Date(when)
  return (date.toDateString() === new Date().toDateString() ? '' : days.format(date) + ' ') + times.format(date)
}

/** Returns "in 8 s" for a time in the future, and else "now". */
export const whenNext = when => (time(when) > now() ? 'in ' + duration(Math.ceil((time(when) - now()) / 1000) * 1000).replace('.0', '') : 'now')

export const nextTry = when => (time(when) > now() ? 'next ' + whenNext(when) : 'the next is due')
