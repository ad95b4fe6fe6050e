import { seconds, text, type Duration, type Fields } from '../wire/messages.js'

/** The options of `limit`. They apply across all processes together. An option that you leave out sets no limit. */
export interface Bounds {
  /** The largest number that may run at the same time. */
  atOnce?: number
  /** The largest number that may start in any period of `per`. Pawl spaces the starts evenly. */
  rate?: number
  /** The period of `rate` and `rateEach`. Default: a second. */
  per?: Duration
  /**
   * The name of a label (see `withLabel`), such as `tenant`. Waiting work takes turns by that label's value, so one tenant cannot starve
   * the others.
   */
  share?: string
  /** Like `atOnce`, but for each value of the label in `share`. */
  each?: number
  /** Like `rate`, but for each value of the label in `share`. */
  rateEach?: number
}

/** A concurrency or rate limit. Create it with `limit`. */
export class Limit {
  constructor(readonly members: Fields) {}

  /**
   * Returns this limit for an action whose attempts each use `n` units of the rate, such as a model's tokens:
   * `actOn('ask', ask, text, tokens.cost(500))`.
   */
  cost(n: number): Limit {
    if (!Number.isSafeInteger(n) || n < 0) throw new TypeError(`the cost under the limit "${this.members['name']}" must be an integer that is not negative, not ${n}`)
    return new Limit({ ...this.members, cost: n })
  }
}

/**
 * Declares a concurrency or rate limit that all processes share: `const bank = limit('bank', { atOnce: 10 })`. Work over the limit waits.
 *
 * Pass it as an option of an action, or use it in a workflow's `limit` or `limitRuns`, or in a class's `static limits`.
 */
export function limit(name: string, { atOnce, rate, per, share, each, rateEach, ...unknown }: Bounds): Limit {
  text('the name of a limit', name)
  for (const other in unknown) throw new TypeError(`the limit "${name}" has no option ${other}: use atOnce, rate, per, share, each and rateEach`)
  for (const n of [atOnce, rate, each, rateEach]) {
    if (n !== undefined && !(Number.isSafeInteger(n) && n > 0)) throw new TypeError(`the limit "${name}" needs positive integers, not ${n}`)
  }
  return new Limit({ name, at_once: atOnce, rate, per: per === undefined ? per : seconds(per), share: share === undefined ? share : text('a share', share), each, rate_each: rateEach })
}

/** @internal Returns the limits of a class for the hello. */
export function limitsOf(limits: Record<string, Limit>): Fields {
  return Object.fromEntries(Object.entries(limits).map(([method, l]) => {
    if (!(l instanceof Limit)) throw new TypeError(`static limits has an invalid limit for ${method}: write limit(name, { atOnce: 10 })`)
    if ('cost' in l.members) throw new TypeError(`the limit of ${method} has a cost, which only an action can have`)
    return [method, l.members]
  }))
}
