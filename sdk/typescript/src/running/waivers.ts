// The differences that this package finds itself, and for which a workflow's run is not parked.

import type { Message } from '../wire/messages.js'

const longestCause = 400 // characters
const roomForDefaults = 100

const shortened = (cause: string): string => Buffer.from(cause.slice(0, longestCause)).toString() // without half of a surrogate pair

/** A cause names a difference in words that are the same in each attempt. The engine records the waived causes. */
export class Waivers {
  readonly #causes: Set<string>
  readonly #accepts: boolean
  #unsent?: string

  constructor({ waived, accepts = false }: Message, readonly send: (cause: string) => void) {
    this.#causes = new Set(waived)
    this.#accepts = accepts
  }

  has(cause: string): boolean {
    return this.#causes.has(shortened(cause))
  }

  /** Returns the rest of each cause that begins with a text. */
  behind(prefix: string): string[] {
    return [...this.#causes].filter(cause => cause.startsWith(prefix)).map(cause => cause.slice(prefix.length))
  }

  /** Reports whether the run continues, and waives a cause that an operator has just accepted. */
  passes(cause: string): boolean {
    if (this.#accepts) this.note(cause)
    return this.has(cause)
  }

  /** Tells a release that lacks a field that the field has had its default. */
  noteDefault(cause: string): void {
    if (this.#causes.size < roomForDefaults && cause.length < longestCause) this.note(cause)
  }

  /** Is `note`, but only from `confirm` on. A run that has recorded nothing can still be replaced by a start with a valid input. */
  assume(cause: string): void {
    this.#causes.add((this.#unsent = cause))
  }

  /** Is called once the run's input is valid. */
  confirm(): void {
    if (this.#unsent) this.send(this.#unsent)
    this.#unsent = undefined
  }

  /** Keeps a fact for the later attempts. */
  note(cause: string): void {
    if (this.has(cause)) return
    this.#causes.add(shortened(cause))
    this.send(shortened(cause))
  }
}
