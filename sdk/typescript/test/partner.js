// A partner that ignores idempotency keys. Its requests take time, and land also after their client has gone.

import { EventEmitter, once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'

export class Partner {
  /** The paths of all requests, such as `charge/1`. */
  requests = []
  /** The statuses for the next requests, which then have no effect. After `lost` the request lands, and its connection breaks. */
  script = []
  /** The milliseconds that a request takes. */
  latency = 20
  #effects = []
  #orphans = []
  #gate
  #arrivals = new EventEmitter()
  #server = createServer((request, response) => this.#serve(request.url.slice(1), response))

  async open() {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    this.url = `http://127.0.0.1:${this.#server.address().port}`
    return this
  }

  close() {
    this.#server.close().closeAllConnections()
  }

  /** Delays all requests until the returned function is called. */
  hold() {
    let release
    this.#gate = new Promise(resolve => (release = resolve))
    return release
  }

  async received(count) {
    while (this.requests.length < count) await once(this.#arrivals, 'request')
  }

  /** Returns the effects that stand. The requests whose clients have gone land last, after their refunds. */
  standing() {
    for (const path of this.#orphans.splice(0)) this.#land(path)
    return this.#effects
  }

  #land(path) {
    if (path.startsWith('refund/')) this.#effects = this.#effects.filter(effect => effect !== path.replace('refund', 'charge'))
    else this.#effects.push(path)
  }

  async #serve(path, response) {
    const status = this.script.shift()
    this.requests.push(path)
    this.#arrivals.emit('request')
    const takesTime = Promise.resolve(this.#gate).then(() => pause(this.latency))
    const hasGone = await Promise.race([takesTime, once(response, 'close')])
    if (Number.isInteger(status)) return void response.writeHead(status).end()
    if (hasGone) return void this.#orphans.push(path)
    this.#land(path)
    if (status === 'lost') response.destroy()
    else response.end(`receipt for ${path}`)
  }
}
