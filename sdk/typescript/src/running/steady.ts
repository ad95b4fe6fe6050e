// The time and the random values that are the same in each attempt of a method or a workflow.

import { createHash } from 'node:crypto'
import type { Message } from '../wire/messages.js'

export class Draws {
  readonly #counts = new Map<string, number>()

  constructor(readonly seed: string) {}

  /** @internal Returns the next 32 random bytes with a name. */
  next(name: string): Buffer {
    const n = (this.#counts.get(name) ?? 0) + 1
    this.#counts.set(name, n)
    return createHash('sha256').update(`${this.seed}\n${name}\n${n}`).digest()
  }
}

/** The clock and the random values of a method. Only some attempts run `activate`, so that hook must shift neither. */
export class MethodClock {
  /** In Unix milliseconds. */
  now: number
  inActivate = false
  #draws?: Draws

  constructor(readonly first: Message) {
    this.now = first.now!
  }

  /** Takes the time at which a step has ended, and returns the new time. */
  advance(to = 0): number {
    return (this.now = Math.max(this.now, to))
  }

  endActivate(): void {
    this.inActivate = false
    this.now = this.first.now!
  }

  /** @internal */
  draw(name: string): Buffer {
    return (this.#draws ??= new Draws(this.first.method_seed!)).next(this.inActivate ? `activate\n${name}` : name)
  }
}
