// Tickets for shows: no seat is sold twice, and a reservation that is not paid expires.

import { Actor, Failure, later } from 'pawl'

export class Conflict extends Failure {
  static code = 'Conflict' // the build renames classes
}

export class Show extends Actor {
  static type = 'Show' // likewise
  static readOnly = ['list']
  seats = new Map<string, 'held' | 'paid'>()

  hold(seat: string): void {
    if (this.seats.has(seat)) throw new Conflict(`${seat} is taken`)
    this.seats.set(seat, 'held')
    later('15m', this.expire, seat)
  }

  pay(seat: string): void {
    if (!this.seats.has(seat)) throw new Conflict(`${seat} is not held`)
    this.seats.set(seat, 'paid')
  }

  expire(seat: string): void {
    if (this.seats.get(seat) === 'held') this.seats.delete(seat)
  }

  list(): Record<string, string> {
    return Object.fromEntries(this.seats)
  }
}
