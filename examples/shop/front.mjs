// The front of the shop: a web server, and an actor for each customer.
//
//   PAWL_ENGINE=unix:data/pawl.sock PORT=8080 node front.mjs
//   curl -d '{"customer":"ann","city":"Oslo","amount":5}' http://127.0.0.1:8080/orders/1

import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { Actor, backoff, defaultPolicy, Failure, once, PawlError, serve, start } from 'pawl'

defaultPolicy(backoff({ timeout: '10s' }))

class Order extends Actor {} // Go hosts it
class Unpaid extends Failure {} // Java throws it

class Customer extends Actor {
  sum = 0

  async buy({ order, purchase }) {
    const receipt = await once('place', Order.ref(order).place, purchase)
    this.sum += receipt.paid
    return receipt
  }

  spent() {
    return this.sum
  }
}

// A browser can send a POST for any web page: only pages of this host may order.
function ours({ host, origin }) {
  const hosts = ['127.0.0.1', 'localhost'].map(name => `${name}:${server.address().port}`)
  return hosts.includes(host) && (!origin || hosts.includes(origin.replace('http://', '')))
}

const server = createServer(async (request, response) => {
  if (!ours(request.headers)) return response.writeHead(403).end('not from there')
  const [, path] = /^\/orders\/([^/]+)$/.exec(request.url) ?? []
  if (!path || request.method !== 'POST') return response.writeHead(404).end('POST /orders/ID')
  try {
    const [order, purchase] = [decodeURIComponent(path), await json(request)]
    // With the key, a customer who repeats the request still has one order.
    const bought = await start(Customer.ref(purchase.customer).buy, { order, purchase }, { key: order })
    response.setHeader('Content-Type', 'application/json').end(JSON.stringify(await bought.result()))
  } catch (e) {
    if (e instanceof Unpaid) return response.writeHead(402).end(`${e.missing} too much`)
    response.writeHead(e instanceof PawlError ? 503 : 400, { 'Content-Type': 'text/plain' }).end(e.message)
  }
})

await serve(Customer)
server.listen(process.env.PORT ?? 0, '127.0.0.1', () => console.log('ready', JSON.stringify({ pid: process.pid, app: server.address().port })))
