// Hosts the workflow of dunning.ts, starts a run for each invoice, and receives the bank's webhook.

import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { offer, serve, start } from 'pawl'
import { dunning, type Invoice } from './dunning.js'

async function route(request: IncomingMessage): Promise<[status: number, text: string]> {
  const [, id, payment, wait] = /^\/invoices\/([^/?]+)(?:\/payments\/([^/?]+)|(\?wait))?$/.exec(request.url ?? '') ?? []
  if (request.method !== 'PUT' || !id) return [404, 'no such route']
  if (payment) {
    await offer(dunning.ref(id), 'paid', payment, { key: payment }) // it may come early, or twice
    return [200, 'received']
  }
  const invoice = (await json(request).catch(() => undefined)) as Invoice | undefined
  if (typeof invoice?.customer !== 'string' || !Number.isInteger(invoice.cents)) return [400, 'the body needs customer and cents']
  const run = await start(dunning.ref(id), invoice) // a second start finds the run
  return [200, wait ? await run.result() : 'started']
}

await serve(dunning)
const server = createServer(async (request, response) => {
  const [status, text] = await route(request).catch((e: Error) => [500, e.message] as const)
  response.writeHead(status).end(`${text}\n`)
})
server.listen(Number(process.env['PORT'] ?? 8097), '127.0.0.1', () => {
  console.log('ready', JSON.stringify({ pid: process.pid, app: (server.address() as AddressInfo).port }))
})
