// Clients that follow a log, or watch a read-only method.

import { context, maybeRunning } from '../running/context.js'
import { misuse } from '../running/misuse.js'
import { received, valueOf } from '../values/data.js'
import { Failure, hasFailureForm, PawlError } from '../wire/errors.js'
import { logLine } from '../wire/logging.js'
import { restore } from '../wire/marks.js'
import type { Fields, Fn } from '../wire/messages.js'
import { logOf, targetOf, type LogRef } from './actor.js'
import type { Args, Method } from './calls.js'
import { link } from './process.js'
import { endOnSignal } from './signals.js'
import type { OfRun } from './workflow.js'

/** One change that `follow` yields; check its `kind`. To continue after a disconnect, pass the last `cursor` to `follow`. */
export type Update<V> = { cursor: string } & (
  /** A new log entry. It is committed, and you get each entry once and in order. */
  | { kind: 'entry'; position: number; value: V }
  /** More preview text from a running action: append it to that action's text. `cut` means that further text was dropped. */
  | { kind: 'preview'; action: string; try: number; text: string; cut?: true }
  /** Clear the preview texts of all actions. Previews that are still valid are sent again in full. */
  | { kind: 'reset'; reason: 'retry' | 'ended' | 'resumed' }
  /** You missed entries, because the log was trimmed or deleted. The next entry has this position. */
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
  onClose: (() => void) | undefined

  constructor(request: Fields) {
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
      if (batch.at(-1)?.kind === 'end') this.close()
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
    this.onClose?.()
  }
}

/**
 * A stream from `follow` or `watch`. Read it with `for await`, or pass it to `sse`. Nothing is buffered for a slow reader. Calling
 * `return` on the iterator ends the stream, even while it waits.
 */
export class Stream<T> implements AsyncIterable<T> {
  /** @internal */
  constructor(readonly request: Fields, readonly convert: (sent: Sent) => T) {
    const what = String(request['op'])
    const action = context.getStore()?.action
    if (action) throw misuse('read_only', `${what} never ends, so the action "${action}" cannot use it: read a log with readLog, or call the read-only method`)
    if (maybeRunning(what)) throw new PawlError('bad_method', `${what} is for clients, because it would block this method or workflow: subscribe to a topic instead`)
  }

  [Symbol.asyncIterator](): Required<Omit<AsyncIterator<T, undefined>, 'throw'>> {
    const reader = new Reader(this.request)
    const convert = this.convert
    const values = (async function* () {
      try {
        for (let batch; (batch = await reader.next()); ) for (const sent of batch) if (sent.kind !== 'place' && sent.kind !== 'end') yield convert(sent)
        return undefined
      } finally {
        reader.close()
      }
    })()
    return { next: () => values.next(), return: () => (reader.close(), values.return(undefined)) }
  }
}

/**
 * Streams an actor's log to a client: first the existing entries, and then each change as it happens.
 *
 * ```ts
 * for await (const update of follow(Chat.ref(id).messages)) if (update.kind === 'entry') show(update.value)
 * ```
 *
 * To continue an earlier stream, pass the `cursor` of its last update as `after`. A cursor stays valid in every process and after every
 * crash. Pass `'-20'` to start with the last 20 entries. If the engine is unreachable, the stream waits. It throws inside a method or a
 * workflow.
 */
export function follow<V>(log: LogRef<V>, after?: string | null): Stream<Update<V>>
/**
 * Streams the log of a workflow's run in the same way: `follow<Line>(report.ref(id))`. The stream ends with the run. It throws the error
 * `not_found` if there is no such run.
 */
export function follow<V = unknown>(run: OfRun, after?: string | null): Stream<Update<V>>
export function follow<V>(log: object, after?: string | null): Stream<Update<V>> {
  const { names, ...named } = logOf(log)
  return new Stream({ op: 'follow', ...named, cursor: String(after ?? ''), place: true }, ({ marks, ...sent }) => {
    if (sent.kind === 'entry') sent.value = received('the entry', restore(sent.value, marks))
    if (sent.kind === 'entry' && names) sent.value = names.present(sent.value)
    return (sent.kind === 'preview' ? { action: '', try: 0, text: '', ...sent } : sent) as Update<V>
  })
}

/**
 * Streams the result of a read-only method to a client: once now, and again whenever the result changes. `watch(Customer.ref(id).show)`.
 *
 * The method runs after each committed write to its actor, but at most every 50 ms, so you may not see every state. If it throws, the
 * stream ends with that error.
 */
export function watch<I extends unknown[], O>(method: Method<I, O>, ...input: Args<I>): Stream<Awaited<O>>
export function watch(method: Fn, input?: unknown): Stream<unknown> {
  return new Stream({ op: 'watch', ...targetOf(method, input) }, sent => received('the result', restore(sent.value, sent.marks)))
}

/** The part of Node's ServerResponse that `sse` uses. */
export interface ServerResponse {
  readonly destroyed: boolean
  readonly socket?: { end(): unknown } | null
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
    yield `event: end\ndata: ${JSON.stringify({ code: hasFailureForm(e) ? (e as Failure).code : '' })}\n\n`
  }
}

/**
 * Turns a stream from `follow` or `watch` into a `Response` with server-sent events, for a browser's `EventSource`.
 *
 * Each message has the JSON of one update or result. For `follow`, the message id is the cursor. The browser sends it as `Last-Event-ID`
 * when it reconnects, so pass that header to `follow`. If the stream fails, Pawl logs the error and sends its code as the event `end`.
 * The last update of a run has the kind `end`, at which the page closes its `EventSource`.
 *
 * On SIGTERM or Ctrl-C the response ends, so that your web server can shut down. The browser then connects again.
 */
export function sse(stream: Stream<unknown>): Response
/**
 * Writes a stream from `follow` or `watch` as server-sent events to a response of Node or Express. Resolves when the stream ends or the
 * client disconnects.
 */
export function sse(stream: Stream<unknown>, to: ServerResponse): Promise<void>
export function sse(stream: Stream<unknown>, to?: ServerResponse): Response | Promise<void> {
  const reader = new Reader({ ...stream.request, within: heartbeat })
  const texts = events(reader)
  // A server that closes still takes requests on its open connections. So the connection ends too, or a browser would keep it forever.
  let shutsDown = false
  reader.onClose = endOnSignal(() => ((shutsDown = true), queueMicrotask(() => reader.close())))
  if (to) {
    const { socket } = to
    return write(texts, to.writeHead(200, headers).on('close', () => reader.close())).then(() => void (shutsDown && socket?.end()))
  }
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await texts.next()
      if (done) controller.close()
      else controller.enqueue(Buffer.from(value))
    },
    cancel: () => reader.close(),
  })
  return new Response(body, { headers: shutsDown ? { ...headers, connection: 'close' } : headers })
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
