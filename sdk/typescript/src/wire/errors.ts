import { seconds, type Duration, type Problem } from './messages.js'
import { isMinified } from './minified.js'
import { fromSteps } from './sources.js'

type FailureClass = Function & { code?: string }

/** @internal */
export function codeOf(c: FailureClass): string {
  if (Object.hasOwn(c, 'code')) return c.code!
  if (isMinified(c, Failure) && !inherits(c.prototype, PawlError)) {
    throw new TypeError(`a minifier has named a class of failures "${c.name}", so a catch of the next build may miss them: ` +
      `declare static code = 'ItsName', or static code = '${c.name}' if open runs have recorded that name`)
  }
  return c.name
}

const nameOfClass = (c: FailureClass): string => (Object.hasOwn(c, 'code') ? c.code! : c.name)

/** @internal Returns the codes of the classes between that of a failure and Failure. Another process cannot find them by its code. */
export function basesOf(e: Failure): string[] {
  const bases = []
  for (let c = e.constructor; inherits(c.prototype, Failure); c = Object.getPrototypeOf(c)) bases.push(nameOfClass(c))
  return problems.get(e)?.thrown?.bases ?? bases.slice(1)
}

export const inherits = (e: unknown, c: Function): boolean => Function.prototype[Symbol.hasInstance].call(c, e)
export const hidden = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true })

/** The recorded exceptions of actions that were no Failure, whatever their class and code are now. */
export const rebuilt = new WeakSet<object>()

/** The code of each recorded exception that is a declared error, since its workflow lists its class. */
export const listedRefusals = new WeakMap<object, string>()

/** @internal The instances of RejectedEvents. */
export const rejections = new WeakSet<object>()

/** @internal Until Pawl 0.10, `instanceof Failure` was hasFailureForm. formerhandlers.ts says whether the calling code replays such a test. */
export const formerHandlers = { caughtAll: (): boolean => false }

/** @internal Reports whether an error is recorded with a code, which may be empty. Pawl's own code uses it in place of `instanceof Failure`. */
export const hasFailureForm = (e: unknown): boolean => inherits(e, Failure) || rebuilt.has(e as object)

const isDeclared = (e: unknown): boolean =>
  listedRefusals.has(e as object) || (inherits(e, Failure) && !inherits(e, PawlError) && !rebuilt.has(e as object) && !!(e as Failure).code)

/** The classes that this process has thrown, by code. */
const classes = new Map<string, Function>()

/** @internal */
export const thrownCodes = (): Iterable<string> => classes.keys()

/**
 * A declared (non-retryable) error: an expected business outcome, such as `class SoldOut extends Failure {}`.
 *
 * - Thrown in an action, it says that nothing happened. Pawl does not retry, and your workflow or method can catch it.
 * - Thrown in a workflow, it fails the run: Pawl runs the undos, and the caller gets the error. A plain `Error` parks the run instead.
 *
 * Callers in any process or language can catch it by its class, and its fields travel with it. `instanceof Failure` also matches
 * `Expired` and `RejectedEvents`, but no cancellation, no bug of a callee, and no other error of Pawl.
 *
 * Suppose an action's response is lost, and the retry throws a `Failure`. The first attempt may have succeeded, so your
 * code gets an error for which `outcomeUnknown` is true instead. Set `static holdsForKey = true` on the class to get the `Failure` itself.
 * Do so only if your provider always repeats its first response for an idempotency key, as Stripe does for status 402.
 */
export class Failure extends Error {
  /** Identifies the error across processes. It is the name of the class, or the class's `static code`, which you must set if you minify your code. */
  declare readonly code: string

  constructor(message?: string, options?: { cause?: unknown }) {
    super(message, options)
    const code = codeOf(new.target)
    if (!inherits(this, PawlError)) classes.set(code, new.target)
    Object.defineProperties(this, { code: hidden(code), name: hidden(new.target.name) })
  }

  /** A failure from another process becomes an instance of the class with its code, or with that of one of its bases. */
  static override [Symbol.hasInstance](e: unknown): boolean {
    if (this === Failure) return hasFailureForm(e) && (isDeclared(e) || hasCode(e, 'expired') || rejections.has(e as object) || formerHandlers.caughtAll())
    if (inherits(e, this)) return true
    if (!inherits(e, Failure) || inherits(e, PawlError) || rebuilt.has(e as object)) return false
    const codes = [(e as Failure).code, ...problems.get(e as object)?.thrown?.bases ?? []]
    const place = codes.indexOf(codeOf(this))
    if (place < 0) return false
    const present = codes.indexOf(nameOfClass((e as Failure).constructor))
    if (present < 0 || place <= present) Object.setPrototypeOf(e, this.prototype) // it keeps a nearer class
    return true
  }
}

/**
 * An error from Pawl itself, and not from your code. Check its `code`, such as `canceled`, `expired` or `no_method`;
 * docs/reference/errors.md lists them all. It has the fields of a `Failure`, but `instanceof Failure` does not match it.
 */
export class PawlError extends Failure {
  constructor(code: string, message: string) {
    super(message)
    Object.defineProperty(this, 'code', { value: code, enumerable: true })
  }
}

// A minifier renames these classes, whose names are shown and recorded.
for (const [name, c] of Object.entries({ Failure, PawlError })) Object.defineProperty(c, 'name', { value: name })

/**
 * Use `e instanceof Expired` to catch a timeout, such as that of `receive` after `within`. It matches a `PawlError` with the code
 * `expired`, and not a cancellation.
 */
export abstract class Expired extends PawlError {
  declare readonly code: 'expired'

  static override [Symbol.hasInstance](e: unknown): boolean {
    return hasCode(e, 'expired')
  }
}

/** @internal The error of an action that may have happened. It is no Failure, so no handler of declared errors gets it. */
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

/**
 * Asks Pawl to run the current action or method again: `throw retry(cause, '5s')`. Pawl waits exactly `after`, or uses the growing backoff
 * if you leave it out. If you know that the action's attempt had no effect, throw `notDone` instead.
 */
export const retry = (cause: unknown, after?: Duration): Error => new Retry(cause, after === undefined ? after : seconds(after))

/** @internal Ends an attempt that has exceeded a time-out of its policy. */
export class TimedOut extends Retry {}

/** @internal Its wait is that of a server, which does not replace the backoff of an action. */
export class ServerRetry extends Retry {}

/** @internal */
export class NotDone extends ServerRetry {}

/**
 * Asks Pawl to retry an action, and promises that this attempt had no effect at all: `throw notDone(cause)`. Use it for a response such as
 * 429 or 401. Do not use it if an earlier request in the same attempt succeeded.
 *
 * After other errors, Pawl must assume that the attempt may have taken effect. After `notDone`, a later `Failure` still reaches your
 * `catch`, the key's `keyLife` does not start to count, and even an `atMostOnce` action is retried. If an earlier attempt may have taken
 * effect, that doubt remains.
 *
 * `after`, or else a `Retry-After` header in the cause, can only lengthen the backoff. Outside of an action, `notDone` is the same as
 * `retry`.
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

/** @internal Is `outcomeUnknown` for Pawl's own code, whose tests are not those of the application. */
export const isInDoubt = (e: unknown): boolean =>
  doubted.has(e as object) || membersOf(e).some(member => doubted.has(member as object) || hasCode(member, 'outcome_unknown', 'fenced'))

/** @internal Is `isRefusal` for Pawl's own code. */
export const isSureRefusal = (e: unknown): e is Failure => isDeclared(e) && !isInDoubt(e)

/** @internal Reports whether an error is one of Pawl that only a change of the code ends. */
export const isMistake = (e: unknown): boolean =>
  hasCode(e, 'bad_payload', 'too_large', 'bad_method', 'no_method', 'read_only', 'tail_misuse', 'not_in_method', 'key_reused', 'other_group')

const hasCode = (e: unknown, ...codes: string[]): boolean => inherits(e, PawlError) && codes.includes((e as PawlError).code)

/** Returns the errors in an AggregateError, at any depth. For any other error it returns only that error. */
export function membersOf(e: unknown, depth = 0): unknown[] {
  return e instanceof AggregateError && e.errors?.length > 0 && depth < 8 ? e.errors.flatMap(member => membersOf(member, depth + 1)) : [e]
}

/**
 * Returns the error that an AggregateError stands for: a cancellation in it, or else a retry, or else a Failure if it
 * has nothing else. Of several Failures, those of Pawl and those in doubt come first.
 */
export function meaningOf(e: unknown): unknown {
  const members = membersOf(e)
  const urgent = members.find(m => hasCode(m, 'canceled')) ?? members.find(m => m instanceof Retry)
  if (urgent instanceof NotDone && !members.every(m => m instanceof NotDone)) return new ServerRetry(urgent.reason, urgent.after) // another part may have happened
  if (urgent || !members.every(m => inherits(m, Failure) || m instanceof InDoubt || isSureRefusal(m))) return urgent ?? e
  return members.find(m => inherits(m, PawlError)) ?? members.find(isInDoubt) ?? members[0]
}

export function errorOf(p: Problem): Failure {
  if (p.pawl) return inDoubt(fromSteps(p.steps, new PawlError(p.code!, p.message)), p.unknown)
  if (p.unknown && !p.code && !p.stack && !p.thrown) return madeFrom(p, new InDoubt(p.message))
  const code = p.code ?? ''
  const e = inDoubt(new Failure(p.message, p.stack ? { cause: p.stack } : undefined), p.unknown)
  if (typeof p.detail === 'object' && p.detail) Object.defineProperties(e, Object.getOwnPropertyDescriptors(p.detail))
  Object.defineProperties(e, { code: hidden(code), name: hidden(code || 'Failure') })
  return Object.setPrototypeOf(madeFrom(p, e), (classes.get(code) ?? Failure).prototype)
}
