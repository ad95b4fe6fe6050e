import { booking } from '@bookings/flows'
import express from 'express'
import { connect, offer, serve, start } from 'pawl'

connect({ engine: process.env.PAWL_ENGINE })
await serve(booking)

export const app = express()

app.post('/bookings/:id', async (req, res) => {
  await start(booking.ref(req.params.id), Number(req.query.free))
  res.status(202).end()
})

app.post('/bookings/:id/withdrawal', async (req, res) => {
  await offer(booking.ref(req.params.id), 'withdrawal', true)
  res.status(202).end()
})
