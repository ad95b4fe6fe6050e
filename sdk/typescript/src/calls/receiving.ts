// JavaScript cannot cancel the loser of a Promise.race, so a receive that has lost still waits. This file keeps it from using up an event.
//
// A loser holds an event back until the code listens to it again. When the code needs another receive with that name first, the loser
// yields: it passes its event on, or abandons its wait, which the engine then lets the other receive continue. A loser that has yielded
// begins anew with its next listener, so no two receives get one event.

import { adopts } from '../running/adoption.js'
import type { Run } from '../running/run.js'
import { losersYield } from '../values/storedtexts.js'
import type { Fields, Message } from '../wire/messages.js'

/** The receives of an attempt that have one name. */
class Namesakes {
  readonly wanted = new Set<Receiving>()
  readonly lost = new Set<Receiving>()
  /** The questions whose events were passed on, and that no receive has taken yet, with the forms of their receives. */
  readonly spare = new Map<string, string>()
}

const namesakesIn = new WeakMap<Run, Map<string, Namesakes>>()

/** In seconds. The engine takes 0 for no limit. */
const shortestLimit = 0.001

/** @internal The state of one `receive` or `receiveBatch`. */
export class Receiving {
  /** The id of its question. Read it only after `listen`. */
  id!: Promise<string>
  /** False once the code has attached a callback that may have an effect. Such a callback gets its event, even after the race. */
  canHold = true
  readonly #namesakes: Namesakes
  readonly #form: string // a batch and a single event cannot stand in for each other
  readonly #began: number
  #listeners = 0
  #lostListeners = 0 // those of races that have ended
  #hasYielded = false
  #inherited?: string // the spare question that it has taken, until its code gets that event
  #unused?: string // the question whose event has come while it was lost
  #awaited?: { where: string | undefined; resolve(reply: Message): void; reject(e: unknown): void }
  #request?: Fields
  #held?: Message

  constructor(readonly run: Run, readonly question: Fields & { name: string }) {
    this.#namesakes = namesakesIn.getOrInsertComputed(run, () => new Map()).getOrInsertComputed(question.name, () => new Namesakes())
    this.#form = JSON.stringify(question['batch'] ?? null)
    this.#began = run.replay!.now
    const { wanted, lost, spare } = this.#namesakes
    wanted.add(this)
    // A held event goes to the receive that gets a listener first, which may still be the loser.
    this.#hasYielded = lost.values().some(loser => loser.#held && loser.#form === this.#form) || spare.values().some(form => form === this.#form)
    if (!this.#hasYielded) this.#begin(question)
  }

  /** Reports whether the engine has no question for it. */
  get hasYielded(): boolean {
    return this.#hasYielded
  }

  #begin(question: Fields): void {
    this.#dismissLosers()
    const { spare } = this.#namesakes
    this.#inherited = spare.keys().find(id => spare.get(id) === this.#form)
    if (this.#inherited) spare.delete(this.#inherited)
    this.id = this.#inherited ? Promise.resolve(this.#inherited) : (this.run.link.value(question, this.run) as Promise<string>)
    this.id.catch(() => {}) // the wait throws the error
  }

  #beginAgain(): void {
    const within = this.question['within'] as number | undefined
    const passed = (this.run.replay!.now - this.#began) / 1000
    this.#hasYielded = false
    this.#begin({ ...this.question, waits: undefined, within: within && Math.max(within - passed, shortestLimit) })
    if (this.#awaited) this.#wait()
  }

  #dismissLosers(): void {
    const { lost } = this.#namesakes
    if (lost.size > 0 && adopts(this.run, losersYield)) for (const loser of lost) loser.#yield()
  }

  #yield(): void {
    const { lost, spare } = this.#namesakes
    const event = this.#held ? this.#unused : this.#inherited
    if (event) spare.set(event, this.#form)
    if (this.#request?.['n']) this.run.link.abandon(this.#request['n'] as number, this.run)
    this.#request = this.#held = this.#unused = this.#inherited = undefined
    this.#hasYielded = true
    lost.delete(this)
  }

  /** Is called whenever code asks for its value. */
  listen(): void {
    const { wanted, lost } = this.#namesakes
    this.#listeners++
    if (lost.delete(this) || this.#hasYielded) wanted.add(this)
    if (this.#hasYielded) return this.#beginAgain()
    if (this.#unused) this.#tellUse(this.#unused, true)
    if (this.#held) this.#deliver(this.#held)
  }

  /** Ends one listener of each of some receives, since their race has ended. */
  static endRace(racers: Receiving[]): void {
    for (const racer of racers) {
      const { wanted, lost } = racer.#namesakes
      if (++racer.#lostListeners >= racer.#listeners && wanted.delete(racer)) lost.add(racer)
    }
    for (const racer of racers) if (racer.#namesakes.wanted.size > 0) racer.#dismissLosers()
  }

  /** Is called when an `all` or an `any` that lists it has ended. The engine itself keeps the question of a loser for the next receive. */
  endJoin(hasWon: boolean): void {
    if (hasWon) this.#inherited = undefined
    if (!hasWon && (this.#request || this.#inherited)) Receiving.endRace([this])
    else this.#namesakes.wanted.delete(this)
  }

  /** Returns the engine's reply to a wait for it alone. It is called at most once. */
  reply(where: string | undefined): Promise<Message> {
    return new Promise((resolve, reject) => {
      this.#awaited = { where, resolve, reject }
      this.#wait()
    })
  }

  #wait(): void {
    const request: Fields = (this.#request = { op: 'wait', where: this.#awaited!.where })
    const send = async ([id]: [string]): Promise<void> => {
      if (this.#request === request) this.#take(id, await this.run.link.request(Object.assign(request, { all: [id] }), this.run))
    }
    // oxlint-disable-next-line unicorn/no-single-promise-in-promise-methods -- it takes as many ticks as the waits of waits.ts, and so keeps their order
    Promise.all([this.id]).then(send).catch(this.#awaited!.reject)
  }

  #take(id: string, reply: Message): void {
    this.#request = this.#inherited = undefined
    if (!this.#namesakes.lost.has(this) || reply.error || reply.answers![0]!.error) return this.#deliver(reply)
    this.#tellUse(id, false)
    if (this.canHold && adopts(this.run, losersYield)) this.#held = reply
    else this.#deliver(reply)
  }

  #deliver(reply: Message): void {
    this.#held = undefined
    this.#namesakes.wanted.delete(this)
    this.#namesakes.lost.delete(this)
    this.#awaited!.resolve(reply)
  }

  /** The engine keeps an unused event over a tail call, and reports it at the end of the run. */
  #tellUse(id: string, used: boolean): void {
    this.#unused = used ? undefined : id
    if (!this.run.over) this.run.effect({ op: 'event', inv: id, used })
  }
}
