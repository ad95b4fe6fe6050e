// Only methods should change fields. An assignment is refused as it happens. A change inside a value
// is found by comparing: after the code of an action, and before a method begins.

import { executionAsyncResource } from 'node:async_hooks'
import { inspect } from 'node:util'
import * as stored from '../values/storedtexts.js'
import { context, leaveAction } from './context.js'
import { data } from '../values/data.js'
import { logOnce } from '../wire/logging.js'
import { textOf } from '../wire/marks.js'
import { misuse } from './misuse.js'
import { at } from './place.js'
import { runsOfActors, type Run } from './run.js'
import type { State } from './state.js'

/** The callbacks of a connection have the context of the method that opened it, whichever method waits for them. */
function inCallbackOfConnection(): boolean {
  const resource = executionAsyncResource()
  return 'getAsyncId' in resource || 'callback' in resource
}

const advice = 'change it in a method, and use later for a timer'

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null

function inspected(this: object): object {
  return { ...this }
}

/** Guards the fields of an actor in memory. */
export class Guard {
  readonly #runs: Run[] = []
  #actions = 0
  #turns = 0 // grows when code of a method may have run beside an action
  #comparing = false
  #intercepted = 0
  #isClosed = false
  #plain = true // its fields have held no objects, and only methods have assigned them

  constructor(readonly state: State) {
    runsOfActors.set(state.object, this.#runs)
    for (const name of Object.keys(state.object)) this.#intercept(name)
    if (!(inspect.custom in state.object)) Object.defineProperty(state.object, inspect.custom, { value: inspected })
  }

  #intercept(name: string): void {
    const { object } = this.state
    const plain = Object.getOwnPropertyDescriptor(object, name)!
    if (!plain.writable || !plain.configurable) return
    let value = object[name]
    this.#intercepted++
    this.#plain &&= !isObject(value)
    Object.defineProperty(object, name, {
      get: () => {
        // Code that gets an object may change it.
        if (this.#actions && !this.#comparing && (!context.getStore()?.action || (isObject(value) && leaveAction()))) this.#turns++
        return value
      },
      set: (next: unknown) => {
        this.#check(name)
        value = next
        this.#plain &&= this.#runs.length > 0 && !isObject(next)
      },
    })
  }

  /** Throws unless a method will record an assignment. */
  #check(name: string): void {
    leaveAction()
    const { run, origin = run, action } = context.getStore() ?? {}
    if (origin?.actor === this.state.object && (origin.ended || action) && !inCallbackOfConnection()) {
      if (origin.ended) throw this.#refusal(name, `after the end of ${origin.name}`)
      this.#inAction(origin, action!, name, at(new Error()))
      this.#turns++ // the comparison need not find it again
    }
    if (this.#runs.length === 0 && !this.#isClosed) throw this.#refusal(name, 'while no method runs')
    if (!action) this.#turns++
  }

  #inAction(run: Run, action: string, name: string, place = ''): void {
    run.complain('read_only', stored.changeInAction(action, this.state.type, name, place))
  }

  #refusal(name: string, when: string): Error {
    return misuse('not_in_method', `${this.state.type}.${name} is changed ${when}${at(new Error())}, so nothing would record it: ${advice}`)
  }

  /** Notes that the actor leaves memory. Its deactivate may clear fields. */
  close(): void {
    this.#isClosed = true
  }

  /** Notes that a method begins. It drops the changes since the last one has ended. */
  enter(run: Run): void {
    this.#turns++
    if (this.#runs.push(run) > 1 || (this.#plain && Object.keys(this.state.object).length === this.#intercepted)) return
    let name: string | undefined
    try {
      name = this.state.changed()
    } catch {
      name = '(a field)'
    }
    if (name === undefined) return
    this.state.rollBack()
    logOnce('error', `${this.state.type}.${name} was changed while no method ran. Such changes are dropped: ${advice}`)
  }

  leave(run: Run): void {
    this.#runs.splice(this.#runs.indexOf(run), 1)
  }

  /** Notes that code of a method continues. */
  turn(): void {
    this.#turns++
  }

  /** Notes that the code of an action begins. Call the result at its end: it complains if the code has changed a field. */
  watch(run: Run, action: string): () => void {
    const before = this.#snapshot()
    const turns = this.#runs.length > 1 ? -1 : this.#turns
    this.#actions++
    return () => {
      this.#actions--
      if (turns !== this.#turns) return
      this.#snapshot().forEach((now, name) => Object.is(now, before.get(name)) || this.#inAction(run, action, name))
    }
  }

  /** Returns the values of the fields, with texts in place of objects. */
  #snapshot(): Map<string, unknown> {
    const { object } = this.state
    const values = new Map<string, unknown>()
    this.#comparing = true
    for (const name of Object.keys(object)) {
      const value = object[name]
      try {
        values.set(name, isObject(value) || typeof value === 'function' ? textOf(data(name, value)) : value)
      } catch {
        // It is not data for now; the end of the method decides.
      }
    }
    this.#comparing = false
    return values
  }
}
