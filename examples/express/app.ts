// Tickets for shows: no seat is sold twice, and a reservation that is not paid expires.

import type { AddressInfo } from 'node:net'
import express, { type ErrorRequestHandler } from 'express'
import { Actor, close, Failure, later, serve } from 'pawl'

class Conflict extends Failure {}

class Show extends Actor {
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

const conflicts: ErrorRequestHandler = (e, _, res, next) => (e instanceof Conflict ? res.status(409).json(e.message) : next(e))

const app = express()
app.get('/shows/:show', async (req, res) => res.json(await Show.ref(req.params.show).list()))
app.put('/shows/:show/:seat', async (req, res) => res.status(204).json(await Show.ref(req.params.show).hold(req.params.seat)))
app.put('/shows/:show/:seat/payment', async (req, res) => res.status(204).json(await Show.ref(req.params.show).pay(req.params.seat)))
app.use(conflicts)

await serve(Show)
const server = app.listen(Number(process.env['PORT'] ?? 8000), '127.0.0.1', error => {
  if (error) throw error
  console.log(`running on http://127.0.0.1:${(server.address() as AddressInfo).port}`)
})
process.once('SIGTERM', () => server.close(() => close())) // open requests still need the actors
