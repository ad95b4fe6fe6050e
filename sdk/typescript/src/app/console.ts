// The web console, as a handler for Express or node:http.

import { link } from '../calls/process.js'
import { logLine } from '../wire/logging.js'

/** A logged-in user of the web console. Pawl records the name with each command that the user gives. */
export interface ConsoleUser {
  name: string
  /** An operator may do everything. A viewer may only read. A monitor may only read, and sees no inputs, results or state. */
  role: 'operator' | 'viewer' | 'monitor'
}

/** The part of Node's IncomingMessage that the console uses. The declarations of the package do not need those of Node. */
interface IncomingMessage extends AsyncIterable<unknown> {
  readonly method?: string | undefined
  readonly url?: string | undefined
  readonly headers: Record<string, string | string[] | undefined>
  readonly readableEnded: boolean
}

/** The part of Node's ServerResponse that the console uses. */
interface ServerResponse {
  writeHead(status: number, headers?: Record<string, string>): this
  end(body?: Uint8Array): unknown
}

type Identified = ConsoleUser | null | undefined | false

const bodyLimit = 8 << 20
const ownHeaders = /^(cookie|authorization)$/ // of the application's login

/**
 * Returns a request handler for Express or `node:http` that serves Pawl's web console behind your application's own login.
 *
 * ```ts
 * app.use('/pawl', webConsole(request => request.user && { name: request.user.name, role: 'viewer' }))
 * ```
 *
 * Pawl calls `identify` for each request. Return the logged-in user, or nothing to respond with 403. Mount the handler before any JSON body
 * parser, or its commands fail.
 */
export function webConsole<R extends IncomingMessage = IncomingMessage>(
  identify: (request: R) => Identified | Promise<Identified>,
): (request: R, response: ServerResponse, next?: (error: unknown) => void) => Promise<void> {
  if (typeof identify !== 'function') throw new TypeError('webConsole needs a function that returns the name and the role of the user of a request')
  return async (request, response, next) => {
    try {
      const { name, role } = (await identify(request)) || {}
      const body = role ? await bodyOf(request) : Buffer.of()
      if (!body) return void response.writeHead(413).end()
      const { originalUrl: url = request.url, baseUrl: prefix } = request as { originalUrl?: string; baseUrl?: string }
      const headers = Object.fromEntries(Object.entries(request.headers).filter(([key]) => !ownHeaders.test(key)).map(([key, text]) => [key, String(text)]))
      const engine = link()
      const value = { name: name ?? '', role: role ?? '', method: request.method, url, prefix: prefix ?? '', headers, body: body.toString('base64') }
      const answer = (await engine.value({ op: 'console', value })) as { status: number; headers: Record<string, string>; body: string }
      response.writeHead(answer.status, answer.headers).end(Buffer.from(answer.body, 'base64'))
    } catch (error) {
      if (next) return next(error)
      logLine('error', 'a request for the console failed', { err: error })
      response.writeHead(500).end()
    }
  }
}

/** Returns undefined for a body that is too large. */
async function bodyOf(request: IncomingMessage & { body?: unknown }): Promise<Buffer | undefined> {
  if (request.readableEnded) {
    const { body = '' } = request
    if (typeof body === 'string' || Buffer.isBuffer(body)) return Buffer.from(body)
    throw new Error('a body parser has read this request, and may have rounded its numbers: mount webConsole before it')
  }
  const parts: Buffer[] = []
  let size = 0
  for await (const part of request as AsyncIterable<Buffer>) if ((size += part.length) <= bodyLimit) parts.push(part)
  return size <= bodyLimit ? Buffer.concat(parts) : undefined
}
