// The ways to an engine: a child process, or a socket of a server.

import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { resolve, sep } from 'node:path'
import { unescape } from 'node:querystring'
import { PawlError } from './errors.js'
import { installed, pathOfDependency } from './home.js'
import type { Options } from './messages.js'
import { ticketFor, type Ticket } from './owner.js'
import { longestString, type Line } from './sizes.js'
import { setImmediate, setTimeout } from './timers.js'

export interface Connection {
  write(lines: Line): void
  end(): void
  /** Sets whether the connection keeps the process alive. */
  hold(on: boolean): void
}

export interface Receiver {
  opened(connection: Connection): void
  line(line: Line): void
  /** After a PawlError another attempt is useless. */
  closed(why: Error): void
}

export type Dial = (receiver: Receiver) => void

const platformPackage = `@pawl-go/${process.platform}-${process.arch}`

const program = process.platform === 'win32' ? 'pawl.exe' : 'pawl'

/** Returns the engine's program in this package, or that of the package for this platform. */
export const packagedBinary = (): string | undefined => installed(`pawl/bin/${program}`, `${platformPackage}/${program}`)

/** Is packagedBinary for a tool that copies files. Its copy would lack the link that leads to the real path. */
export const binaryToCopy = (): string | undefined => installed(`pawl/bin/${program}`) ?? pathOfDependency(`${platformPackage}/${program}`) ?? packagedBinary()

export const binary = (): string | undefined => process.env['PAWL_BIN'] || packagedBinary()

const inStandaloneNext = '__NEXT_PRIVATE_STANDALONE_CONFIG' in process.env

export const noBinary = inStandaloneNext
  ? "the standalone output of Next.js lacks it: wrap the configuration in withPawl of 'pawl/next' and build again, or set PAWL_BIN to the program pawl"
  : `install pawl with its optional dependency ${platformPackage}, or set PAWL_BIN to the program pawl`

/** The standalone server of Next.js makes its own directory the working directory. */
function refuseDataInBuild(engine: string): void {
  const isURL = /^\w\w+:/.test(engine)
  if (inStandaloneNext && !isURL && resolve(engine).split(sep).includes('.next')) {
    throw new PawlError('bad_method', `the next build would delete the data in ${resolve(engine)}: set PAWL_ENGINE to an absolute path outside of .next`)
  }
}

/** The fixture sets this variable, so that it also overrides `connect` in the processes that a test starts. */
export const engineOfTests = (): string | undefined => process.env['PAWL_TEST_ENGINE'] || undefined

/** Clears the variables by which an engine would take or announce real work. */
export const withoutRealWork = { PAWL_OUTBOX: '', PAWL_WEBHOOK: '', PAWL_TOKEN: '' }

export const engineOf = ({ engine = process.env['PAWL_ENGINE'] || './data' }: Options): string => engineOfTests() ?? engine

/** Returns the data directory that a dialer would open, unless the engine is a server or shared. */
export function directoryOf(options: Options): string | undefined {
  const engine = engineOf(options)
  if (engine.startsWith('local:')) return unescape(engine.replace(/^local:|\?.*/g, ''))
  return /^[^/]{2,}:/.test(engine) ? undefined : engine
}

export function dialer(options: Options): Dial {
  const [engine, { token = process.env['PAWL_TOKEN'], outbox }] = [engineOf(options), options]
  if (engineOfTests()) return child([], { ...withoutRealWork, PAWL_ENGINE: engine, PAWL_EMBED_STAYS: '1', PAWL_EMBED_TEMPORARY: '1' })
  const isServer = /^(unix|https?):/.test(engine)
  if (isServer && outbox) throw new PawlError('bad_method', 'the option outbox is for an engine that this process starts: give --outbox to pawl serve')
  if (isServer) return server(engine, token?.trim())
  refuseDataInBuild(engine)
  return child([], { PAWL_ENGINE: engine, PAWL_TOKEN: token, PAWL_EMBED_STAYS: '1', ...(outbox && { PAWL_OUTBOX: outbox }) }) // arguments would show a password to all users
}

/** Counts the turns of the event loop in which chunks have come from engines. The promises that one turn settles have run before the next. */
export const arrivals = { count: 0 }

let inTurn = false

/** A stream may pass on several chunks before any promise runs, as those of Bun do. */
function noteArrival(): void {
  if (inTurn) return
  inTurn = true
  arrivals.count++
  setImmediate(() => (inTurn = false))
}

function readLines(from: Socket, receiver: Receiver): void {
  let pieces: string[] = [] // of a line that has not ended
  from.setEncoding('utf8').on('data', (chunk: string) => {
    noteArrival()
    let start = 0
    for (let end; (end = chunk.indexOf('\n', start)) >= 0; start = end + 1) {
      const line = pieces.length > 0 ? joined([...pieces, chunk.slice(start, end)]) : chunk.slice(start, end)
      if (pieces.length > 0) pieces = []
      receiver.line(line)
    }
    if (start < chunk.length) pieces.push(chunk.slice(start))
  })
}

function joined(pieces: string[]): Line {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0)
  return length <= longestString ? pieces.join('') : Buffer.concat(pieces.map(piece => Buffer.from(piece)))
}

export const child = (flags: string[], env: object = {}): Dial => receiver => {
  const engine = spawn(binary() ?? 'pawl', ['embed', ...flags], { stdio: ['pipe', 'pipe', 'inherit'], env: { ...process.env, ...env }, windowsHide: true })
  const cannotStart = (e: Error) => receiver.closed(new PawlError('no_app', `cannot start the engine (${e.message}): ${noBinary}`))
  if (engine.pid === undefined) return void engine.once('error', cannotStart) // in Deno such a process has no streams, and its methods throw
  const [to, from] = [engine.stdin as Socket, engine.stdout as Socket]
  from.on('close', () => {
    engine.unref() // it may continue for other processes
    to.destroy()
    const end = engine.signalCode ?? engine.exitCode
    receiver.closed(new Error(`its process has ended${end === null ? '' : ` with ${end}`}`))
  })
  to.on('error', () => {}) // close follows
  readLines(from, receiver)
  receiver.opened({
    write: lines => to.write(lines),
    end: () => to.end(),
    hold: on => [engine, to, from].forEach(handle => (on ? handle.ref?.() : handle.unref?.())), // in Bun the input is no socket
  })
}

/** Over TCP the server sends a ping every two seconds. */
const silence = 10_000

function server(address: string, token?: string): Dial {
  const socketPath = /^unix:(.*)/.exec(address)?.[1]
  const url = new URL(socketPath ? 'http://localhost' : address)
  const files = Object.fromEntries([...url.searchParams].filter(([name]) => ['ca', 'cert', 'key'].includes(name)).map(([name, file]) => [name, readFileSync(file)]))
  const http = url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  const port = url.port || (url.protocol === 'https:' ? '443' : '80')
  const open = (receiver: Receiver, ticket?: Ticket): void => {
    const bearer = ticket?.token ?? token
    const headers = { host: url.host, connection: 'Upgrade', upgrade: 'pawl-lines', ...(bearer && { authorization: `Bearer ${bearer}` }) }
    const target = new URL('/v1/lines', url)
    if (ticket) target.hostname = ticket.hostname.includes(':') ? `[${ticket.hostname}]` : ticket.hostname // a name may have several addresses
    const request = http.get(target, { socketPath, headers, agent: false, timeout: silence, ...files })
    request.on('timeout', () => request.destroy(new Error(`${url.host} does not answer`)))
    request.on('error', e => receiver.closed(e))
    request.on('response', ({ statusCode = 0, statusMessage, headers: { 'pawl-nonce': nonce }, socket }) => {
      const own = !bearer && statusCode === 401 && typeof nonce === 'string' && ticketFor(socket.remoteAddress ?? '127.0.0.1', port, nonce)
      if (own) {
        request.removeAllListeners('error').on('error', () => {}).destroy()
        return open(receiver, own)
      }
      const says = `${socketPath ?? url.origin} answers ${statusCode} ${statusMessage}`
      request.destroy(statusCode >= 500 ? new Error(says) : new PawlError('no_app', `${says}: check ${statusCode === 401 ? 'PAWL_TOKEN' : 'PAWL_ENGINE'}`))
    })
    request.on('upgrade', (_, socket: Socket, early) => {
      let why = new Error('the connection has ended')
      socket.setNoDelay().setTimeout(0).unshift(early)
      if (!socketPath) {
        const timer = setTimeout(() => socket.destroy(new Error('the server is silent')), silence).unref()
        socket.on('data', () => timer.refresh())
      }
      socket.on('error', e => (why = e)).on('close', () => receiver.closed(why))
      readLines(socket, receiver)
      receiver.opened({ write: lines => socket.write(lines), end: () => socket.destroy(), hold: on => (on ? socket.ref() : socket.unref()) })
    })
  }
  return receiver => open(receiver)
}
