// Restate's server with its default durability. The argument is its directory. The server looks for updates on the internet
// when it starts, so this program runs only in a network namespace with nothing but loopback, where all ports are free.
// The calls use node:http with connections that stay open, which costs less than fetch.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Agent, request } from 'node:http'
import { createServer } from 'node:http2'
import { createRequire } from 'node:module'
import { networkInterfaces } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import * as restate from '@restatedev/restate-sdk'
import { measure, steps } from './load.mjs'

if (Object.keys(networkInterfaces()).join() !== 'lo') throw new Error('this program needs a network namespace with only loopback: use go run ./internal/bench/jobs languages')

const counter = restate.object({
  name: 'Counter',
  handlers: {
    async add(ctx, n) {
      const count = ((await ctx.get('count')) ?? 0) + n
      ctx.set('count', count)
      return count
    },
  },
})
const order = restate.object({
  name: 'Order',
  handlers: {
    async place(ctx) {
      let receipt = ''
      for (const step of steps) receipt += await ctx.run(step, () => step)
      ctx.set('receipt', receipt)
      return receipt
    },
  },
})
const endpoint = createServer(restate.createEndpointHandler({ services: [counter, order] })).listen(0, '127.0.0.1')
await once(endpoint, 'listening')

const [node, ingress, admin] = [5122, 8080, 9070]
const program = createRequire(import.meta.url).resolve(`@restatedev/restate-server-${process.platform}-${process.arch}/bin/restate-server`)
spawn(program, ['--base-dir', process.argv[2], '--no-logo', '--log-filter', 'error'], {
  stdio: 'inherit',
  env: {
    RESTATE_DISABLE_TELEMETRY: 'true',
    RESTATE_LISTEN_MODE: 'tcp',
    RESTATE_BIND_ADDRESS: `127.0.0.1:${node}`,
    RESTATE_ADVERTISED_ADDRESS: `http://127.0.0.1:${node}`,
    RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${ingress}`,
    RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${admin}`,
  },
}).on('exit', () => process.exit(1))

const options = { host: '127.0.0.1', method: 'POST', agent: new Agent({ keepAlive: true }), headers: { 'content-type': 'application/json' } }
const post = (port, path, body) => new Promise((resolve, reject) => {
  request({ ...options, port, path }, response => {
    let text = ''
    response.on('data', chunk => (text += chunk)).on('end', () => (response.statusCode < 300 ? resolve(JSON.parse(text)) : reject(new Error(text))))
  }).on('error', reject).end(JSON.stringify(body))
})

for (let tries = 600; ; await setTimeout(100)) {
  try {
    await post(admin, '/deployments', { uri: `http://127.0.0.1:${endpoint.address().port}` })
    await post(ingress, '/Counter/first/add', 1)
    break
  } catch (e) {
    if (--tries === 0) throw e
  }
}
measure(id => post(ingress, `/Counter/${id}/add`, 1), id => post(ingress, `/Order/${id}/place`, null), `${process.argv[2]}.sock`)
