// An async function that has lost a race continues, and may take an event. Nothing links its promise to its receive, but the code of a run
// gets one end at a time. So this file notes which event has led to the code that runs, also through further steps. If a loser resolves in
// such code, and nothing listens to that loser afterwards, the event is reported. The function has seen the event, so the run does not keep it.

import { nextTick } from '../wire/timers.js'

/** @internal An event that the code has received. The times in this file count the events, and the beginnings and ends of races. */
export interface Cause {
  question: string
  at: number
  /** The beginnings of the races that the event has decided. */
  decided: number[]
}

interface Loss {
  began: number
  ended: number
  /** The event with which the loser has resolved. */
  cause?: Cause
}

/** The promises to which nothing has listened since the end of their race. */
const losses = new WeakMap<object, Loss>()

/** Each await, `then` and race reads the constructor of its promise. */
const racerPrototype: object = Object.create(Promise.prototype, {
  constructor: {
    get(this: object): PromiseConstructor {
      losses.delete(this)
      return Promise
    },
  },
})

/** @internal Reports whether a value is a promise that Pawl has not made. */
export const isForeign = (value: unknown): value is Promise<unknown> =>
  value instanceof Promise && [Promise.prototype, racerPrototype].includes(Object.getPrototypeOf(value))

/** @internal The foreign promises that have lost the races of one attempt. */
export class Losers {
  /** The event that has led to the running code. */
  cause?: Cause
  #time = 0
  readonly #resolved = new Set<object>()

  /** Is called when the code gets an event. */
  receive(question: string): void {
    this.cause = undefined
    this.resume({ question, at: ++this.#time, decided: [] })
  }

  /** Is called when the code gets the end of a step, with the cause at the beginning of that step. */
  resume(cause: Cause | undefined): void {
    if (!cause || this.cause) return
    this.cause = cause
    nextTick(() => (this.cause = undefined)) // after all promises have done what they can
  }

  watch(race: Promise<unknown>, racers: Promise<unknown>[]): void {
    const began = ++this.#time
    for (const racer of racers) {
      racer.then(() => this.#noteValue(racer), () => {})
      Reflect.setPrototypeOf(racer, racerPrototype)
    }
    const end = (): void => {
      this.cause?.decided.push(began)
      for (const racer of racers) losses.set(racer, { began, ended: ++this.#time })
    }
    race.then(end, end)
  }

  #noteValue(racer: object): void {
    const loss = losses.get(racer)
    if (!loss || !this.cause || this.cause.at < loss.began) return
    loss.cause = this.cause
    this.#resolved.add(racer)
  }

  /** Returns the ids of the waits whose events have only reached losers. An event that has decided the same race or a later race is in use. */
  takeUnread(): Set<string> {
    const questions = new Set<string>()
    for (const racer of this.#resolved) {
      const loss = losses.get(racer)
      if (loss?.cause && !loss.cause.decided.some(began => began === loss.began || began > loss.ended)) questions.add(loss.cause.question)
    }
    this.#resolved.clear()
    return questions
  }
}
