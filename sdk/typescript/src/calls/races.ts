// The loser of a Promise.race still waits, so a receive that has lost takes the next event, which no code then gets. No promise can
// tell that its listener has lost a race. So this file wraps Promise.race and Promise.any, and the engine reports such events.
// running/losers.ts does so for a receive inside an async function.

import { callingWorkflow } from '../running/context.js'
import { isForeign, Losers } from '../running/losers.js'
import { parts } from './question.js'
import { logOnce } from '../wire/logging.js'

/** The listeners of a wait. */
interface Listeners {
  all: number
  lost: number // those of races that have ended without the wait
  unused: boolean // the engine knows that no code has received the event
}

const listenersOf = new WeakMap<object, Listeners>()

/** @internal Counts the listeners of a receive from now on. */
export function countListeners<W extends object>(wait: W): W {
  listenersOf.set(wait, { all: 0, lost: 0, unused: false })
  return wait
}

/** @internal Is called whenever code asks for the value of a wait. */
export function noteListener(wait: object): void {
  const listeners = listenersOf.get(wait)
  if (!listeners) return
  listeners.all++
  if (listeners.unused) tellEngine(wait, listeners, false)
}

/** @internal Is called when a wait has its value. */
export function noteValue(wait: object): void {
  const listeners = listenersOf.get(wait)
  if (!listeners?.lost || listeners.lost < listeners.all) return
  const { run, name } = parts.get(wait)!
  logOnce('warn', `${run.name} missed an event "${name}": a receive that had lost a Promise.race was still waiting, and consumed it. Replace Promise.race with Pawl's any({ ... }), whose losers take no event`)
  tellEngine(wait, listeners, true)
}

function tellEngine(wait: object, listeners: Listeners, unused: boolean): void {
  const { run, id } = parts.get(wait)!
  listeners.unused = unused
  void Promise.resolve(id).then(inv => run.over || run.effect({ op: 'event', inv, used: !unused }))
}

/** A promise that `then`, `catch` or `finally` has made of a receive. Its first listener stands in for the listener that has made it. */
interface Derived {
  wait: object
  hasListener: boolean
}

const derived = new WeakMap<object, Derived>()
let counts = true // false while one listener makes several reads of a promise

function listenTo(promise: object): void {
  const own = counts ? derived.get(promise) : undefined
  if (own?.hasListener) noteListener(own.wait)
  else if (own) own.hasListener = true
}

function uncounted<T>(code: () => T): T {
  const before = counts
  counts = false
  try {
    return code()
  } finally {
    counts = before
  }
}

const chaining = (name: 'then' | 'finally'): PropertyDescriptor => ({
  value(this: Promise<unknown>, ...handlers: unknown[]): Promise<unknown> {
    listenTo(this)
    const next: Promise<unknown> = uncounted(() => Reflect.apply(Promise.prototype[name], this, handlers))
    return counts ? derivedFrom(derived.get(this)!.wait, next) : next
  },
})

/** An await calls no method of a native promise, but reads its constructor. A subclass would change the order in which promises settle. */
const derivedPrototype: object = Object.create(Promise.prototype, {
  // oxlint-disable-next-line unicorn/no-thenable -- it is the prototype of promises
  then: chaining('then'),
  finally: chaining('finally'),
  constructor: {
    get(this: object): PromiseConstructor {
      listenTo(this)
      return Promise
    },
  },
})

/** @internal Counts the listeners of a promise as those of the wait from which it is made. */
export function derivedFrom<P extends Promise<unknown>>(wait: object, promise: P): P {
  if (listenersOf.has(wait)) derived.set(Object.setPrototypeOf(promise, derivedPrototype), { wait, hasListener: false })
  return promise
}

let watches = false

/** @internal Wraps Promise.race and Promise.any. Their results and their timing stay as they are. */
export function watchRaces(): void {
  if (watches) return
  watches = true
  for (const name of ['race', 'any'] as const) {
    const native = Promise[name] as (values: unknown) => Promise<unknown>
    Reflect.set(Promise, name, function (this: unknown, values: unknown) {
      const run = callingWorkflow()
      if (!Array.isArray(values) || !run) return native.call(this, values)
      const race = uncounted(() => native.call(this, values))
      values.forEach(listenTo)
      const racing = values.flatMap(value => listenersOf.get(derived.get(value)?.wait ?? value) ?? [])
      const ended = () => racing.forEach(listeners => listeners.lost++)
      if (racing.length > 0) race.then(ended, ended)
      const foreign = values.filter(isForeign)
      if (run.replay && foreign.length > 0) (run.replay.losers ??= new Losers()).watch(race, foreign)
      return race
    })
  }
}
