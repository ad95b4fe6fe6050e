// Makes calls for internal/bench/jobs languages. A connection sends "CLIENTS SECONDS [order]", and gets the figure of that round.

import { createServer } from 'node:net'

const counts = []
let orders = 0

/** The actions of an order. */
export const steps = ['reserve', 'charge', 'ship']

async function count(add, client) {
  counts[client] = (counts[client] ?? 0) + 1
  if ((await add(String(client))) !== counts[client]) throw new Error(`counter ${client} is wrong`)
}

async function order(place) {
  if ((await place(String(++orders))) !== steps.join('')) throw new Error('a receipt is wrong')
}

async function round(call, clients, seconds) {
  const began = performance.now()
  const took = []
  await Promise.all(Array.from({ length: clients }, async (_, client) => {
    do {
      const before = performance.now()
      await call(client)
      took.push(performance.now() - before)
    } while (performance.now() - began < seconds * 1000)
  }))
  const ops_per_s = (took.length / (performance.now() - began)) * 1000
  took.sort((a, b) => a - b)
  return { ops: took.length, ops_per_s, p50_us: took[took.length >> 1] * 1000, p99_us: took[Math.floor(took.length * 0.99)] * 1000 }
}

/** Serves the rounds on loopback, or on a Unix socket if its path is given. */
export function measure(add, place, socket) {
  const server = createServer(c => c.once('data', async line => {
    const [clients, seconds, job] = String(line).trim().split(' ')
    const call = job === 'order' ? () => order(place) : client => count(add, client)
    c.end(JSON.stringify(await round(call, Number(clients), Number(seconds))))
  }))
  server.listen(socket ?? { port: 0, host: '127.0.0.1' }, () => console.log('ready', JSON.stringify({ pid: process.pid, app: server.address().port, socket })))
}
