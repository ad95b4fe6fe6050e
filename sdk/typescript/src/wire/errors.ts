import { hasRule } from './edition.js'
import { logOnce } from './logging.js'
import { seconds, type Duration, type Problem } from './messages.js'
import { isMinified } from './minified.js'
import { fromSteps } from './sources.js'

type FailureClass = Function & { code?: string }

/** @internal Refuses a program whose recorded name of an error may change with each build. Edition 1 only logs it. */
export function rejectMinified(advice: string): void {
  if (hasRule('mistakesStop')) throw new TypeError(advice)
  logOnce('error', advice)
}

/** @internal */
export function codeOf(c: FailureClass): string {
  if (Object.hasOwn(c, 'code')) return c.code!
  if (isMinified(c, Failure) && !inherits(c.prototype, PawlError)) {
    rejectMinified(`a minifier has named a class of failures "${c.name}", so a catch of the next build may miss them: ` +
      `declare static code = 'ItsName', or static code = '${c.name}' if open runs have recorded that name`)
  }
  return c.name
}

export const inherits = (e: unknown, c: Function): boolean => Function.prototype[Symbol.hasInstance].call(c, e)
export const hidden = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true })

/** The recorded exceptions of actions that were no Failure, whatever their class and code are now. A handler of Failure matches them too. */
export const rebuilt = new WeakSet<object>()

/** The code of each recorded exception that is a refusal, since its workflow lists its class. */
export const listedRefusals = new WeakMap<object, string>()

/** The classes that this process has thrown, by code. */
const classes = new Map<string, Function>()

/** @internal */
export const thrownCodes = (): Iterable<string> => classes.keys()

/**
 * An error that callers expect: `class SoldOut extends Failure {}`. Callers in any language catch
 * it by its class, and its fields travel with it. The code is the name of the class, or its
 * `static code`, which a minified program must declare. Any other exception reaches the caller as a Failure with an empty code.
 *
 * `static holdsForKey = true` marks the class as a provider's answer for an idempotency key, as Stripe's status 402 is. From edition 2 on such a
 * refusal reaches its handler also after a crash or a lost answer, where any other becomes an error in doubt. Use it only if the provider
 * would have repeated an earlier success under that key.
 */
export class Failure extends Error {
  declare readonly code: string

  constructor(message?: string, options?: { cause?: unknown }) {
    super(message, options)
    const code = codeOf(new.target)
    if (!inherits(this, PawlError)) classes.set(code, new.target)
    Object.defineProperties(this, { code: hidden(code), name: hidden(new.target.name) })
  }

  /** A failure from another process becomes an instance of the class with its code. */
  static override [Symbol.hasInstance](e: unknown): boolean {
    if (inherits(e, this) || (this === Failure && rebuilt.has(e as object))) return true
    if (!inherits(e, Failure) || inherits(e, PawlError) || rebuilt.has(e as object) || (e as Failure).code !== codeOf(this)) return false
    Object.setPrototypeOf(e, this.prototype)
    return true
  }
}

/** An error of Pawl itself, with a code such as `no_method`, `deadlock` or `expired`. */
export class PawlError extends Failure {
  constructor(code: string, message: string) {
    super(message)
    Object.defineProperty(this, 'code', { value: code, enumerable: true })
  }
}

// A minifier renames these classes, whose names are shown and recorded.
for (const [name, c] of Object.entries({ Failure, PawlError })) Object.defineProperty(c, 'name', { value: name })

/** Matches the PawlError of a time-out, such as that of `receive` after `within`: `e instanceof Expired`. A cancel does not match. */
export abstract class Expired extends PawlError {
  declare readonly code: 'expired'

  static override [Symbol.hasInstance](e: unknown): boolean {
    return hasCode(e, 'expired')
  }
}

/** @internal From edition 2 on, the error of an action that may have happened. It is no Failure, so no handler of refusals gets it. */
export class InDoubt extends Error {
  readonly code = ''

  constructor(message: string) {
    super(message)
    doubted.add(this)
  }
}

export class Retry extends Error {
  constructor(readonly reason: unknown, readonly after?: number) {
    super(String(reason))
  }
}

/** `throw retry(cause, '5s')` runs the method or action again. Without a time, the waits grow. */
export const retry = (cause: unknown, after?: Duration): Error => new Retry(cause, after === undefined ? after : seconds(after))

/** @internal Ends a try that has exceeded a time-out of its policy. */
export class TimedOut extends Retry {}

/** @internal Its wait is that of a server, which does not replace the backoff of an action. */
export class ServerRetry extends Retry {}

/** @internal */
export class NotDone extends ServerRetry {}

/**
 * `throw notDone(cause)` tries an action again, and declares that this whole try has had no effect, as after the status 429 or 401. So a later
 * refusal reaches its handler, the key does not age, and an action that is `atMostOnce` gets another try. The doubt of earlier tries stays.
 *
 * `after`, or else the Retry-After in the cause, only lengthens the backoff. Outside of an action it is `retry`.
 */
export const notDone = (cause: unknown, after?: Duration): Error => new NotDone(cause, after === undefined ? after : seconds(after))

/** @internal Ends the code of an action whose outcome only a person can decide. The invocation is parked. */
export class ActionFault extends Error {}

/** The errors of actions that may have happened. */
export const doubted = new WeakSet<object>()

/** @internal The problem from which an error was made. */
export const problems = new WeakMap<object, Problem>()

/** @internal */
export function madeFrom<E extends object>(problem: Problem, e: E): E {
  problems.set(e, problem)
  return fromSteps(problem.steps, e)
}

/** @internal The exceptions of agents' steps that the engine has recorded as undeclared. */
export const undeclaredOfAgents = new WeakSet<object>()

/** @internal The errors `parked` of the requests that the actions of workflows have made with a key. Such a request stays open. */
export const ofParkedRun = new WeakSet<object>()

/** @internal */
export function inDoubt<E>(e: E, unknown: boolean | undefined): E {
  if (typeof e === 'object' && e) doubted[unknown ? 'add' : 'delete'](e)
  return e
}

/** Tells whether the action or request that has failed with this error may still have happened. */
export const outcomeUnknown = (e: unknown): boolean =>
  doubted.has(e as object) || membersOf(e).some(member => doubted.has(member as object) || hasCode(member, 'outcome_unknown', 'fenced'))

/**
 * Tells whether an action, a call or a run has refused, so that the code may try something else, such as another card. A refusal is a
 * Failure, or an exception whose class the workflow lists in `errors`.
 * It is false for a bug, for an error of Pawl such as a cancel, and if the outcome is unknown. `instanceof Failure` also matches those.
 */
export const isRefusal = (e: unknown): e is Failure =>
  (listedRefusals.has(e as object) || (inherits(e, Failure) && !inherits(e, PawlError) && !rebuilt.has(e as object) && !!(e as Failure).code)) && !outcomeUnknown(e)

/** @internal Reports whether an error is one of Pawl that only a change of the code ends. */
export const isMistake = (e: unknown): boolean =>
  hasCode(e, 'bad_payload', 'too_large', 'bad_method', 'no_method', 'read_only', 'tail_misuse', 'not_in_method', 'key_reused', 'other_group')

const hasCode = (e: unknown, ...codes: string[]): boolean => inherits(e, PawlError) && codes.includes((e as PawlError).code)

/** Returns the errors in an AggregateError, at any depth. Any other error is its own only member. */
export function membersOf(e: unknown, depth = 0): unknown[] {
  return e instanceof AggregateError && e.errors?.length > 0 && depth < 8 ? e.errors.flatMap(member => membersOf(member, depth + 1)) : [e]
}

/**
 * Returns the error that an AggregateError stands for: a cancel in it, or else a retry, or else a Failure if it
 * has nothing else. Of several Failures, those of Pawl and those in doubt come first.
 */
export function meaningOf(e: unknown): unknown {
  const members = membersOf(e)
  const urgent = members.find(m => hasCode(m, 'canceled')) ?? members.find(m => m instanceof Retry)
  if (urgent instanceof NotDone && !members.every(m => m instanceof NotDone)) return new ServerRetry(urgent.reason, urgent.after) // another part may have happened
  if (urgent || !members.every(m => inherits(m, Failure) || m instanceof InDoubt || isRefusal(m))) return urgent ?? e
  return members.find(m => inherits(m, PawlError)) ?? members.find(outcomeUnknown) ?? members[0]
}

export function errorOf(p: Problem): Failure {
  if (p.pawl) return inDoubt(fromSteps(p.steps, new PawlError(p.code!, p.message)), p.unknown)
  if (p.unknown && !p.code && !p.stack && !p.thrown && hasRule('declaredRefusals')) return madeFrom(p, new InDoubt(p.message))
  const code = p.code ?? ''
  const e = inDoubt(new Failure(p.message, p.stack ? { cause: p.stack } : undefined), p.unknown)
  if (typeof p.detail === 'object' && p.detail) Object.defineProperties(e, Object.getOwnPropertyDescriptors(p.detail))
  Object.defineProperties(e, { code: hidden(code), name: hidden(code || 'Failure') })
  return Object.setPrototypeOf(madeFrom(p, e), (classes.get(code) ?? Failure).prototype)
}
