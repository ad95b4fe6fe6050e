// Policies for the retries of actions and methods.

import { membersOf, TimedOut } from '../wire/errors.js'
import { seconds, type Duration, type Fields } from '../wire/messages.js'
import { clearTimeout, setTimeout } from '../wire/timers.js'

/** How often, after which waits, and for which errors an action or a method is tried again. */
export interface Policy {
  /** After so many the error stays. Default: no limit. */
  attempts?: number
  /** The first wait, which doubles up to `max`. Default: 100 ms. */
  first?: Duration
  /** Default: a minute. */
  max?: Duration
  /** Aborts the `signal()` of a try. The next try waits for its code. In edition 3 its late end counts, unless it has taken the signal or failed to save progress. */
  timeout?: Duration
  /** Ends a try of an action as `timeout` does, if the try has not called `saveProgress` or `commitProgress` for so long. */
  progressTimeout?: Duration
  /**
   * Tries an action until it has a value or a refusal: any other exception counts like an error of the network. Without `max`, the longest wait
   * grows to a tenth of the trouble's age, and at most to 15 minutes. Give `atMostOnce` to an action whose provider takes no idempotency key.
   */
  patient?: boolean
  /**
   * The time for which the provider remembers an idempotency key. An action in doubt whose key is older parks its invocation until an operator
   * settles it. Default: 23 hours if the policy is patient, and else no limit.
   */
  keyLife?: Duration
  /** Selects further errors to try again. */
  on?: (error: unknown) => boolean
}

/** The result of `backoff`. */
export class Backoff {
  constructor(readonly members: { first?: number; max?: number; timeout?: number; progress_timeout?: number } & Fields, readonly on?: Policy['on'], readonly progressTimeout?: number) {}

  /** @internal An AggregateError is also selected if all of its members are. An error of `on` selects nothing. */
  selects(e: unknown): boolean {
    try {
      return !!this.on && (!!this.on(e) || (e instanceof AggregateError && membersOf(e).every(member => this.on!(member))))
    } catch {
      return false
    }
  }

  /** @internal Runs a try, whose signal also follows that of its action. One that is late throws TimedOut, unless `countsLate` is true at its end. */
  async timed(outer: AbortSignal, code: (signal?: AbortSignal, progressed?: () => void, lift?: () => void) => unknown, countsLate: () => boolean): Promise<unknown> {
    const { members: { timeout }, progressTimeout } = this
    if (timeout === undefined && progressTimeout === undefined) return code()
    const abort = new AbortController()
    const follow = () => abort.abort(outer.reason)
    let late: TimedOut | undefined
    const abortAfter = (limit: number | undefined, what: string) =>
      limit === undefined ? undefined : setTimeout(() => abort.abort((late ??= new TimedOut(`the try has ${what} ${limit}s`))), Math.min(limit * 1000, 2 ** 31 - 1))
    const timer = abortAfter(timeout, 'timed out after')
    let stall = abortAfter(progressTimeout, 'saved no progress for')
    const lift = (): void => {
      clearTimeout(timer)
      clearTimeout(stall)
      stall = undefined
    }
    if (outer.aborted) follow()
    outer.addEventListener('abort', follow)
    const [end] = await Promise.allSettled([(async () => code(abort.signal, () => stall?.refresh(), lift))()])
    lift()
    outer.removeEventListener('abort', follow)
    if (late && abort.signal.reason === late && !countsLate()) throw late
    if (end.status === 'rejected') throw end.reason
    return end.value
  }
}

/** A policy that takes nothing from the default policy. */
class Complete extends Backoff {}

/** @internal The policy that `edition` has given to all actions. */
export let defaultPolicy: Backoff | undefined

/** @internal */
export function setDefaultPolicy(policy: Backoff): void {
  defaultPolicy = policy
}

/** @internal */
export const isPatient = (policy = defaultPolicy): boolean => !!policy?.members['patient']

/** @internal Returns a policy with the members that it leaves to the default policy. A default wait yields to a contradicting own wait. */
export function withDefaults(own: Backoff, inheritsTimeLimits = true): Backoff {
  if (!defaultPolicy || own instanceof Complete) return own
  const members = { ...defaultPolicy.members }
  if (own.progressTimeout || !inheritsTimeLimits) members.timeout = members.progress_timeout = undefined
  if ((own.members.first ?? 0) > (members.max ?? Infinity)) members.max = undefined
  if ((members.first ?? 0) > (own.members.max ?? Infinity)) members.first = undefined
  for (const [name, value] of Object.entries(own.members)) members[name] = value ?? members[name]
  return new Complete(members, own.on ?? defaultPolicy.on, members.progress_timeout)
}

/** Makes a policy, for `edition`, for `act` and for the `static retried` of a class: `const policy = backoff({ attempts: 8, timeout: '10s' })`. */
export function backoff({ attempts, first, max, timeout, progressTimeout, patient, keyLife, on, ...unknown }: Policy): Backoff {
  for (const other in unknown) throw new TypeError(`the backoff has ${other}: use attempts, first, max, timeout, progressTimeout, patient, keyLife and on`)
  if (patient !== undefined && typeof patient !== 'boolean') throw new TypeError('patient of a backoff must be true or false')
  if (attempts !== undefined && !(Number.isSafeInteger(attempts) && attempts > 0)) throw new TypeError(`attempts of a backoff must be a positive integer, not ${attempts}`)
  if (on !== undefined && typeof on !== 'function') throw new TypeError('on of a backoff must be a function: write on: e => e instanceof Busy')
  const positive = (d?: Duration) => {
    if (d !== undefined && !(seconds(d) > 0)) throw new RangeError(`the times of a backoff must be positive, not ${d}`)
    return d === undefined ? d : seconds(d)
  }
  return new Backoff({ attempts, first: positive(first), max: positive(max), timeout: positive(timeout), progress_timeout: positive(progressTimeout), patient, key_life: positive(keyLife) }, on, positive(progressTimeout))
}

/** @internal Returns the policies of a class for the hello. */
export function backoffsOf(retried: Record<string, Backoff>): Fields {
  return Object.fromEntries(Object.entries(retried).map(([method, b]) => {
    if (!(b instanceof Backoff)) throw new TypeError(`the policy of ${method} is none: write backoff({ attempts: 5 })`)
    if (b.progressTimeout) throw new TypeError(`only an action saves progress, so the policy of ${method} cannot have a progressTimeout`)
    return [method, b.members]
  }))
}
