// No promise can tell that its listener has lost a race. So this file wraps Promise.race and Promise.any, and counts the listeners of each
// receive, for receiving.ts. running/losers.ts watches a receive inside an async function.

import { adopts } from '../running/adoption.js'
import { callingWorkflow } from '../running/context.js'
import { isForeign, Losers } from '../running/losers.js'
import { losersYield } from '../values/storedtexts.js'
import { onlyBuildsValue } from './callbacks.js'
import { parts } from './question.js'
import { Receiving } from './receiving.js'

/** A promise that `then`, `catch` or `finally` has made of a receive. Its first listener stands in for the listener that has made it. */
interface Derived {
  receiving: Receiving
  hasListener: boolean
}

const derived = new WeakMap<object, Derived>()
let counts = true // false while one listener makes several reads of a promise

function listenTo(promise: object): void {
  const own = counts ? derived.get(promise) : undefined
  if (own?.hasListener) own.receiving.listen()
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
    return counts ? derivedFrom(derived.get(this)!.receiving, next, handlers) : next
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

/** @internal Counts the listeners of a promise as those of the receive from which it is made with some callbacks. */
export function derivedFrom<P extends Promise<unknown>>(receiving: Receiving, promise: P, callbacks: unknown[]): P {
  receiving.canHold &&= callbacks.every(onlyBuildsValue)
  derived.set(Object.setPrototypeOf(promise, derivedPrototype), { receiving, hasListener: false })
  return promise
}

let watches = false

/** @internal Wraps Promise.race and Promise.any. Their results and their timing stay as they are. */
export function watchRaces(): void {
  if (watches) return
  watches = true
  for (const name of ['race', 'any'] as const) {
    const native = Promise[name] as (values: unknown) => Promise<unknown>
    Reflect.set(Promise, name, function (this: unknown, given: unknown) {
      const run = callingWorkflow()
      if (!run || !(Symbol.iterator in Object(given))) return native.call(this, given)
      const values = [...(given as Iterable<object>)]
      const race = uncounted(() => native.call(this, values))
      values.forEach(listenTo)
      const racers = values.flatMap(value => (derived.get(value) ?? parts.get(value))?.receiving ?? [])
      if (racers.length > 0) {
        adopts(run, losersYield) // now, so that no crash can come between the end of the race and this record
        const ended = (): void => Receiving.endRace(racers)
        race.then(ended, ended)
      }
      const foreign = values.filter(isForeign)
      if (run.replay && foreign.length > 0) (run.replay.losers ??= new Losers()).watch(race, foreign)
      return race
    })
  }
}
