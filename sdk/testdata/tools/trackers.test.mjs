// The usual loggers, error trackers and HTTP clients. Sentry has a transport that sends nothing, and the server is on loopback.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { after, test } from 'node:test'
import * as Sentry from '@sentry/node'
import axios from 'axios'
import got from 'got'
import ky from 'ky'
import { act, backoff, close, connect, serve, workflow } from 'pawl'
import pino from 'pino'

after(() => close())

const events = []
Sentry.init({
  dsn: 'http://key@127.0.0.1:1/1',
  defaultIntegrations: false,
  integrations: [Sentry.captureConsoleIntegration({ levels: ['error'] })],
  transport: () => ({ send: async ([, [[, event]]]) => (events.push(event), {}), flush: async () => true }),
})

let tries = 0
function parseDocument() {
  if (tries++ % 2 === 0) throw new SyntaxError('no header')
}
const ingest = workflow('ingest', () => act('parse', parseDocument, backoff({ first: '1ms' })))

async function reported(id) {
  await serve(ingest)
  await ingest.ref(id)()
  await close()
  await Sentry.flush()
  const [event, ...others] = events.splice(0).filter(one => one.exception)
  assert.match(event.exception.values[0].stacktrace.frames.at(-1).function, /parseDocument/)
  assert.deepEqual(others, [])
  return event
}

test("Sentry gets the action's line, run and step from the console", async () => {
  assert.match((await reported('doc-17')).extra.arguments[0], /the action "parse" of ingest\/doc-17/)
})

test('the option logger takes the lines of the package and of the engine', async () => {
  const lines = []
  const log = pino({}, { write: line => lines.push(JSON.parse(line)) })
  connect({
    logger(level, message, { err, ...tags }) {
      log[level]({ err, ...tags }, message)
      if (err) Sentry.captureException(err, { tags })
    },
  })
  const { tags } = await reported('doc-18')
  assert.deepEqual([tags.actor, tags.action], ['ingest/doc-18', 'parse'])
  const ofAction = lines.filter(line => line.actor === 'ingest/doc-18' && line.action === 'parse')
  assert.deepEqual(ofAction.map(line => [line.level, line.err?.type]), [[50, 'SyntaxError'], [40, undefined]])
})

test('an action is tried again after the Retry-After of a 429 or a 503', async t => {
  const times = new Map()
  const server = createServer(({ url }, response) => {
    times.set(url, [...(times.get(url) ?? []), Date.now()])
    const wait = url === '/got' ? new Date(Date.now() + 2000).toUTCString() : '1'
    response.writeHead(times.get(url).length > 1 ? 200 : url === '/ky' ? 429 : 503, { 'Retry-After': wait, Connection: 'close' }).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const base = `http://127.0.0.1:${server.address().port}`
  const clients = { axios: url => axios.get(url, { proxy: false }), got: url => got(url, { retry: { limit: 0 } }), ky: url => ky(url, { retry: 0 }) }
  const fetching = workflow('fetching', name => act('get', async () => void (await clients[name](`${base}/${name}`)), backoff({ first: '1ms' })))
  await serve(fetching)
  await Promise.all(Object.keys(clients).map(name => fetching.ref(name)(name)))
  assert.deepEqual([...times.values()].map(([first, second]) => second - first >= 900), [true, true, true])
})
