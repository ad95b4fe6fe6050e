// Policies for the retries of actions and methods.

import { membersOf } from '../wire/errors.js'
import { seconds, type Duration, type Fields } from '../wire/messages.js'

/** The options of `backoff`: how often, after which delays, and for which errors Pawl retries an action or a method. */
export interface Policy {
  /**
   * The largest number of attempts, including the first. Default: no limit.
   *
   * When an action uses them up, its last error decides. After a network error, a timeout, a `retry`, a `notDone` or an error that `on`
   * selects, your code gets the error. After any other undeclared error, Pawl parks the run.
   */
  attempts?: number
  /** The delay before the first retry. It doubles with each retry, up to `max`. Default: 100 ms. */
  first?: Duration
  /** The longest delay between two attempts. Default: a minute, which grows as `patient` describes. */
  max?: Duration
  /**
   * The time limit of one attempt. When it passes, Pawl aborts the attempt's `signal()`. JavaScript cannot stop your function, so the retry
   * waits until it ends: pass `signal()` to `fetch`.
   *
   * Default for an action: 5 minutes, which double after each expiry. Each save of progress restarts that time, and its expiries use no
   * `attempts`. An `atMostOnce` action has no default, and needs a timeout.
   *
   * A result that arrives after the timeout still counts, unless the attempt called `signal()` or a save of its progress threw.
   */
  timeout?: Duration
  /**
   * A heartbeat timeout for a long action. It ends an attempt, as `timeout` does, that has not called `saveProgress` or `commitProgress`
   * for this long.
   */
  progressTimeout?: Duration
  /**
   * Retries an action after any undeclared error, until it returns a value or throws a declared error. This is the default.
   *
   * Unless you set `max`, the longest delay grows to a tenth of the time for which the action has been failing, up to 15 minutes. If your
   * provider takes no idempotency key, retries are not safe: use `atMostOnce`.
   */
  patient?: boolean
  /**
   * How long your provider remembers an idempotency key. After that time a retry could repeat the effect. So if the action is still in
   * doubt, Pawl parks the run until an operator settles it (says what happened). Default: 23 hours, or no limit with
   * `patient: false`.
   */
  keyLife?: Duration
  /** Return true for further errors that Pawl should retry: `on: e => e instanceof Busy`. */
  on?: (error: unknown) => boolean
}

/** A retry policy. Create it with `backoff`. */
export class Backoff {
  constructor(readonly members: { first?: number; max?: number; timeout?: number; progress_timeout?: number } & Fields, readonly on?: Policy['on'], readonly progressTimeout?: number) {}

  /** @internal An AggregateError is also selected if all of its errors are. An error of `on` selects nothing. */
  selects(e: unknown): boolean {
    try {
      return !!this.on && (!!this.on(e) || (e instanceof AggregateError && membersOf(e).every(member => this.on!(member))))
    } catch {
      return false
    }
  }
}

/** A policy that takes nothing from the default policy. */
class Complete extends Backoff {}

const asDefault = ({ members, on, progressTimeout }: Backoff): Backoff => new Backoff({ ...members, patient: true }, on, progressTimeout)

/** @internal The policy of an action that has none of its own. */
export let defaults = asDefault(new Backoff({}))
let hasGivenDefaults = false
let firstDefined: string | undefined

/** @internal Notes code that could run before a later call of `defaultPolicy`. */
export function noteDefined(what: string): void {
  firstDefined ??= what
}

/** @internal */
export function setDefaults(given: Backoff): void {
  const policy = asDefault(given)
  if (hasGivenDefaults && JSON.stringify(policy.members) === JSON.stringify(defaults.members)) return
  if (hasGivenDefaults) throw new Error('the program is declared with two default policies: pass the same backoff to every call of defaultPolicy, or call it only once')
  if (firstDefined) throw new Error(`the default policy comes after ${firstDefined}: put the call of defaultPolicy above the first workflow, in the module that defines it`)
  defaults = policy
  hasGivenDefaults = true
}

/** @internal Returns a policy with the fields that it leaves to the default policy. A default wait yields to a contradicting own wait. */
export function withDefaults(own: Backoff, inheritsTimeLimits = true): Backoff {
  if (own instanceof Complete) return own
  const members = { ...defaults.members }
  if (own.progressTimeout || !inheritsTimeLimits) members.timeout = members.progress_timeout = undefined
  if ((own.members.first ?? 0) > (members.max ?? Infinity)) members.max = undefined
  if ((members.first ?? 0) > (own.members.max ?? Infinity)) members.first = undefined
  for (const [name, value] of Object.entries(own.members)) members[name] = value ?? members[name]
  return new Complete(members, own.on ?? defaults.on, members.progress_timeout)
}

/**
 * Creates a retry policy with exponential backoff: `backoff({ attempts: 8, timeout: '10s' })`.
 *
 * Pass it to `defaultPolicy` for all actions, or to one `actOn` or `act`, where it overrides only the fields that it sets. For
 * whole methods, use it in a class's `static retried`.
 */
export function backoff({ attempts, first, max, timeout, progressTimeout, patient, keyLife, on, ...unknown }: Policy): Backoff {
  for (const other in unknown) throw new TypeError(`backoff has no option ${other}: use attempts, first, max, timeout, progressTimeout, \`patient\`, keyLife and on`)
  if (patient !== undefined && typeof patient !== 'boolean') throw new TypeError('the option `patient` of a backoff must be true or false')
  if (attempts !== undefined && !(Number.isSafeInteger(attempts) && attempts > 0)) throw new TypeError(`attempts of a backoff must be a positive integer, not ${attempts}`)
  if (on !== undefined && typeof on !== 'function') throw new TypeError('the option on of a backoff must be a function: write on: e => e instanceof Busy')
  const positive = (d?: Duration) => {
    if (d !== undefined && !(seconds(d) > 0)) throw new RangeError(`the times of a backoff must be positive, not ${d}`)
    return d === undefined ? d : seconds(d)
  }
  return new Backoff({ attempts, first: positive(first), max: positive(max), timeout: positive(timeout), progress_timeout: positive(progressTimeout), patient, key_life: positive(keyLife) }, on, positive(progressTimeout))
}

/** @internal Returns the policies of a class for the hello. */
export function backoffsOf(retried: Record<string, Backoff>): Fields {
  return Object.fromEntries(Object.entries(retried).map(([method, b]) => {
    if (!(b instanceof Backoff)) throw new TypeError(`static retried has an invalid policy for ${method}: write backoff({ attempts: 5 })`)
    if (b.progressTimeout) throw new TypeError(`only an action saves progress, so the policy of ${method} cannot have a progressTimeout`)
    return [method, b.members]
  }))
}
