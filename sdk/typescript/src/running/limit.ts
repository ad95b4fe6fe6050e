import { seconds, text, type Duration, type Fields } from '../wire/messages.js'

/** The bounds of a limit, over all processes. One that is absent does not limit. */
export interface Bounds {
  /** So many run at once. */
  atOnce?: number
  /** So many begin in any period of `per`, evenly spaced. */
  rate?: number
  /** Default: a second. */
  per?: Duration
  /** The key of a label. Its values take turns. */
  share?: string
  /** So many run at once for each value of `share`. */
  each?: number
  /** So many begin in any period of `per` for each value of `share`. */
  rateEach?: number
}

/** The result of `limit`. */
export class Limit {
  constructor(readonly members: Fields) {}

  /** Returns the limit for an action whose tries each count n times for the rates, such as its tokens. */
  cost(n: number): Limit {
    if (!Number.isSafeInteger(n) || n < 0) throw new TypeError(`the cost under the limit "${this.members['name']}" must be an integer that is not negative, not ${n}`)
    return new Limit({ ...this.members, cost: n })
  }
}

/** Names a limit, for `act` and for the `static limits` of a class: `const bank = limit('bank', { atOnce: 10 })`. */
export function limit(name: string, { atOnce, rate, per, share, each, rateEach, ...unknown }: Bounds): Limit {
  text('the name of a limit', name)
  for (const other in unknown) throw new TypeError(`the limit "${name}" has ${other}: use atOnce, rate, per, share, each and rateEach`)
  for (const n of [atOnce, rate, each, rateEach]) {
    if (n !== undefined && !(Number.isSafeInteger(n) && n > 0)) throw new TypeError(`the limit "${name}" needs positive integers, not ${n}`)
  }
  return new Limit({ name, at_once: atOnce, rate, per: per === undefined ? per : seconds(per), share: share === undefined ? share : text('a share', share), each, rate_each: rateEach })
}

/** @internal Returns the limits of a class for the hello. */
export function limitsOf(limits: Record<string, Limit>): Fields {
  return Object.fromEntries(Object.entries(limits).map(([method, l]) => {
    if (!(l instanceof Limit)) throw new TypeError(`the limit of ${method} is none: write limit(name, { atOnce: 10 })`)
    if ('cost' in l.members) throw new TypeError(`the limit of ${method} has a cost, which only an action can have`)
    return [method, l.members]
  }))
}
