// Clients that follow a log, or watch a read-only method.

import { maybeRunning } from '../running/context.js'
import { received, valueOf } from '../values/data.js'
import { Failure, PawlError } from '../wire/errors.js'
import { logLine } from '../wire/logging.js'
import { restore } from '../wire/marks.js'
import type { Fields, Fn } from '../wire/messages.js'
import { logOf, targetOf, type LogRef } from './actor.js'
import type { Args, Method } from './calls.js'
import { link } from './process.js'

/** A change of a log or of its preview. `follow` continues behind its cursor. */
export type Update<V> = { cursor: string } & (
  /** Append the value. It is committed, and comes once and in order. */
  | { kind: 'entry'; position: number; value: V }
  /** Append the text to that of the action. With `cut`, further text is dropped. */
  | { kind: 'preview'; action: string; try: number; text: string; cut?: true }
  /** Clear the texts of all actions. Those that still hold come again, whole. */
  | { kind: 'reset'; reason: 'retry' | 'ended' | 'resumed' }
  /** Entries were trimmed before the client had them, or the log was removed. The next one has this position. */
  | { kind: 'gap'; position: number }
)

/** An update or a result on the wire. */
interface Sent {
  kind: string
  cursor: string
  value?: unknown
  marks?: string
}

let readers = 0

/** Asks for one batch after another. */
class Reader {
  readonly #link = link()
  readonly #request: Fields
  #closed = false

  constructor(request: Fields) {
    this.#link.need('live')
    this.#request = { ...request, reader: ++readers }
  }

  /** Returns undefined once the reader is closed. */
  async next(): Promise<Sent[] | undefined> {
    if (this.#closed) return undefined
    try {
      const reply = await this.#link.request({ ...this.#request })
      if (reply.error) valueOf(reply)
      const batch = reply.value as Sent[]
      this.#request['cursor'] = batch.at(-1)?.cursor ?? this.#request['cursor']
      return batch
    } catch (e) {
      if (this.#closed) return undefined
      this.close()
      throw e
    }
  }

  close(): void {
    if (!this.#closed) this.#link.send({ op: 'forget', reader: this.#request['reader'] })
    this.#closed = true
  }
}

/** Values without end, for `for await`. Nothing is queued for a slow reader. The `return` of an iterator also ends its wait. */
export class Stream<T> implements AsyncIterable<T> {
  /** @internal */
  constructor(readonly request: Fields, readonly convert: (sent: Sent) => T) {
    const what = String(request['op'])
    if (maybeRunning(what)) throw new PawlError('bad_method', `${what} is for clients, and would hold the actor: subscribe to a topic instead`)
  }

  [Symbol.asyncIterator](): Required<Omit<AsyncIterator<T, undefined>, 'throw'>> {
    const reader = new Reader(this.request)
    const convert = this.convert
    const values = (async function* () {
      try {
        for (let batch; (batch = await reader.next()); ) for (const sent of batch) if (sent.kind !== 'place') yield convert(sent)
        return undefined
      } finally {
        reader.close()
      }
    })()
    return { next: () => values.next(), return: () => (reader.close(), values.return(undefined)) }
  }
}

/**
 * Yields the entries of a log, and then each change: `for await (const update of follow(Chat.ref(id).messages))`.
 * After is the cursor of the last update that the client has, or '-20' for the last 20 entries. A cursor is valid
 * in every process and after every failure. The stream waits while the engine is away.
 */
export function follow<V>(log: LogRef<V>, after?: string | null): Stream<Update<V>> {
  const { names, ...named } = logOf(log)
  return new Stream({ op: 'follow', ...named, cursor: String(after ?? ''), place: true }, ({ marks, ...sent }) => {
    if (sent.kind === 'entry') sent.value = received('the entry', restore(sent.value, marks))
    if (sent.kind === 'entry' && names) sent.value = names.present(sent.value)
    return (sent.kind === 'preview' ? { action: '', try: 0, text: '', ...sent } : sent) as Update<V>
  })
}

/**
 * Yields the result of a read-only method, now and whenever it differs: `watch(Customer.ref(id).show)`. The method
 * runs after committed writes to its actor, at most every 50 ms, so states may be skipped. Its error ends the stream.
 */
export function watch<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I>): Stream<Awaited<O>>
export function watch(method: Fn, input?: unknown): Stream<unknown> {
  return new Stream({ op: 'watch', ...targetOf(method, input) }, sent => received('the result', restore(sent.value, sent.marks)))
}

/** The part of Node's ServerResponse that `sse` uses. */
export interface ServerResponse {
  readonly destroyed: boolean
  writeHead(status: number, headers: Record<string, string>): this
  write(text: string): boolean
  end(): unknown
  destroy?(): unknown
  on(event: 'close' | 'drain', listener: () => void): this
  off(event: 'close' | 'drain', listener: () => void): this
}

const heartbeat = 15 // seconds
const patience = 30_000 // milliseconds, with a client that does not read
// These keep proxies, and middleware that compresses, from holding events back.
const headers = { 'content-type': 'text/event-stream', 'cache-control': 'no-store, no-transform', 'x-accel-buffering': 'no' }

function eventOf(sent: Sent): string {
  if (sent.kind === 'result') return `data: ${JSON.stringify(sent.value ?? null)}\n\n`
  if (sent.kind === 'place') return `id: ${sent.cursor}\n\n` // a browser keeps the id, and dispatches nothing
  return `id: ${sent.cursor}\ndata: ${JSON.stringify({ ...sent, marks: undefined })}\n\n`
}

async function* events(reader: Reader): AsyncGenerator<string> {
  yield 'retry: 1000\n\n'
  try {
    for (let batch; (batch = await reader.next()); ) yield batch.map(eventOf).join('') || ':\n\n'
  } catch (e) {
    logLine('warn', `a stream of events ends: ${String(e)}`)
    yield `event: end\ndata: ${JSON.stringify({ code: e instanceof Failure ? e.code : '' })}\n\n`
  }
}

/**
 * Sends a stream of `follow` or `watch` as server-sent events: as a Response, or to that of Node or Express. Each message
 * has the JSON of an update or a result. Its id is the cursor, which a browser's EventSource sends as Last-Event-ID
 * when it comes back. An error is logged, and its code sent as the event `end`.
 */
export function sse(stream: Stream<unknown>): Response
export function sse(stream: Stream<unknown>, to: ServerResponse): Promise<void>
export function sse(stream: Stream<unknown>, to?: ServerResponse): Response | Promise<void> {
  const reader = new Reader({ ...stream.request, within: heartbeat })
  const texts = events(reader)
  if (to) return write(texts, to.writeHead(200, headers).on('close', () => reader.close()))
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await texts.next()
      if (done) controller.close()
      else controller.enqueue(Buffer.from(value))
    },
    cancel: () => reader.close(),
  })
  return new Response(body, { headers })
}

async function write(texts: AsyncIterable<string>, to: ServerResponse): Promise<void> {
  for await (const text of texts) {
    if (to.destroyed) break
    if (to.write(text)) continue
    await new Promise<void>(resolve => {
      const late = setTimeout(() => to.destroy?.(), patience)
      const go = () => (clearTimeout(late), to.off('drain', go).off('close', go), resolve())
      to.on('drain', go).on('close', go)
    })
  }
  to.end()
}
