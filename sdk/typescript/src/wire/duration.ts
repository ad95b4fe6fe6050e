// Durations as people type them. The engine reads the same forms: internal/sys/human/testdata/durations.json.

import { kindOf, type TemporalValue } from './temporal.js'

type Unit = 'ms' | 's' | 'm' | 'h' | 'd' | 'w' | 'min' | `${'second' | 'minute' | 'hour' | 'day' | 'week'}${'' | 's'}`

/** A length of time: a number of milliseconds, a string with units such as `'15m'`, `'1h30m'` or `'7 days'`, or a `Temporal.Duration` without months and years. */
export type Duration = number | `${number}${string}${Unit}` | TemporalValue<'Duration'>

const units = new Map(Object.entries({
  'ns': 1e-9, 'us µs μs': 1e-6, 'ms': 0.001, 's sec secs second seconds': 1, 'm min mins minute minutes': 60,
  'h hr hrs hour hours': 3600, 'd day days': 86400, 'w week weeks': 604800,
}).flatMap(([names, length]) => names.split(' ').map(name => [name, length] as const)))

function read(text: string): number {
  const [, sign, rest = ''] = /^([+-]?)(.*)$/s.exec(text.trim()) ?? []
  if (rest === '0') return 0
  let sum = 0
  const unread = rest.replace(/(\d+\.?\d*|\.\d+) *(\p{L}+) */guy, (_, count: string, unit: string) => {
    sum += Number(count) * (unit === 'M' ? NaN : units.get(unit.toLowerCase()) ?? NaN) // M may mean months
    return ''
  })
  return unread !== '' || rest === '' ? NaN : sign === '-' ? -sum : sum
}

/** A day has 24 hours, as in a string. */
function lengthOf(d: Temporal.Duration): number {
  if (d.years || d.months) throw new TypeError(`${d} has no fixed length: use days, or add it to a Temporal.ZonedDateTime and wait until then`)
  return d.with({ weeks: 0, days: d.weeks * 7 + d.days }).total('seconds')
}

export function seconds(d: Duration): number {
  if (kindOf(d) === 'Duration') return lengthOf(d as Temporal.Duration)
  const s = typeof d === 'number' ? d * 0.001 : read(String(d))
  if (!Number.isFinite(s)) throw new TypeError(`${d} is not a duration: write milliseconds, or '30s', '15m', '1h30m', '7d'`)
  return s
}

/** Returns the seconds of PAWL_SUSPEND_AFTER, if that is set. */
export function suspendAfter(): number | undefined {
  const text = process.env['PAWL_SUSPEND_AFTER']
  if (!text) return undefined
  const s = read(text)
  if (!(s >= 0)) throw new TypeError(`PAWL_SUSPEND_AFTER is "${text}": write a duration such as 0, 1s or 2m`)
  return s
}
