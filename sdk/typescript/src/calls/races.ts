// The loser of a Promise.race still waits, so a receive that has lost takes the next event, which no code then gets. No promise can
// tell that its listener has lost a race. So this file wraps Promise.race and Promise.any, and the engine reports such events.

import { callingWorkflow } from '../running/context.js'
import { logOnce } from '../running/misuse.js'
import { parts } from './question.js'

/** The listeners of a wait. */
interface Listeners {
  all: number
  lost: number // those of races that have ended without the wait
  unused: boolean // the engine knows that no code has got the event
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
  logOnce('warn', `${run.name} has not got an event "${name}", since its receive had lost a Promise.race and still waited: use any, whose losers take no event`)
  tellEngine(wait, listeners, true)
}

function tellEngine(wait: object, listeners: Listeners, unused: boolean): void {
  const { run, id } = parts.get(wait)!
  listeners.unused = unused
  if (run.link.can('races')) void Promise.resolve(id).then(inv => run.over || run.effect({ op: 'event', inv, used: !unused }))
}

let watches = false

/** @internal Wraps Promise.race and Promise.any. Their results and their timing stay as they are. */
export function watchRaces(): void {
  if (watches) return
  watches = true
  for (const name of ['race', 'any'] as const) {
    const native = Promise[name] as (values: unknown) => Promise<unknown>
    Reflect.set(Promise, name, function (this: unknown, values: unknown) {
      const race = native.call(this, values)
      if (!Array.isArray(values) || !callingWorkflow()) return race
      const racing = values.flatMap(value => listenersOf.get(value) ?? [])
      const ended = () => racing.forEach(listeners => listeners.lost++)
      if (racing.length > 0) race.then(ended, ended)
      return race
    })
  }
}
