import { once } from 'node:events'
import { advance } from 'pawl/testing'
import { afterAll, beforeEach, expect, test, vi } from 'vitest'
import { app } from './app.js'

const server = app.listen(0, '127.0.0.1')
await once(server, 'listening')
afterAll(() => void server.close())

const request = fetch
const post = path => request(`http://127.0.0.1:${server.address().port}${path}`, { method: 'POST' })

let posts
beforeEach(() => {
  posts = []
  vi.stubGlobal('fetch', async url => {
    posts.push(url.split('/').slice(-2).join('/'))
    return new Response()
  })
})

// Both tests use one id, so the second would find the run of the first on a shared engine.
test.for([['59m', 'refunds'], ['61m', 'fees']])('a withdrawal after %s is booked under %s', async ([delay, kind]) => {
  await post('/bookings/test?free=3600000')
  await advance(delay)
  await post('/bookings/test/withdrawal')
  await vi.waitFor(() => expect(posts).toEqual(['charges/test', `${kind}/test`]), 60_000)
})
