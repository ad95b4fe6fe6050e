// The run's clock in the libraries for dates, and beside a logger, a tracer, an HTTP client and a pool. The servers are on loopback.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { context, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http'
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'
import axios from 'axios'
import { constructNow } from 'date-fns'
import dayjs from 'dayjs'
import { DateTime } from 'luxon'
import moment from 'moment'
import * as pawl from 'pawl'
import pg from 'pg'
import pino from 'pino'

process.env.PAWL_SUSPEND_AFTER = '0'
const warnings = []
pawl.connect({ engine: 'clocks', logger: (_, message) => warnings.push(message) })

const web = createServer((request, response) => request.resume().on('end', () => web.emit('posted', response.end())))
await once(web.listen(0, '127.0.0.1'), 'listening')
const url = `http://127.0.0.1:${web.address().port}`
after(() => {
  web.close().closeAllConnections()
  return pawl.close()
})

/** Returns the time of a run and the result of code, for the first attempt and for a later replay. */
async function twice(name, code) {
  const attempts = []
  let onEnd
  pawl.around(({ kind }, next) => (kind === 'method' ? next().finally(() => onEnd()) : next()))
  const onDisk = new Promise(resolve => (onEnd = resolve))
  const flow = pawl.workflow(name, async () => {
    attempts.push({ now: +pawl.now(), value: await code() })
    await pawl.receive('go')
  })
  await pawl.serve(flow)
  warnings.length = 0
  const run = await pawl.start(flow.ref('a'))
  await onDisk
  await pause(5) // the machine's clock must differ
  await pawl.offer(flow.ref('a'), 'go', 0)
  await run.result()
  assert.equal(attempts.length, 2)
  return attempts
}

const logged = []
const log = pino({}, { write: line => logged.push(JSON.parse(line).time) })

test("the libraries for dates have the run's time", async () => {
  const [, { now, value }] = await twice('dates', () => [dayjs(), DateTime.now(), moment(), constructNow(0)].map(Number))
  assert.deepEqual(value, [now, now, now, now])
})

test('axios outside of an action parks the run', async () => {
  const client = axios.create({ proxy: false })
  const flow = pawl.workflow('posting', async () => void (await client.post(url)))
  await pawl.serve(flow)
  await assert.rejects(flow.ref('a')(), { code: 'parked', message: /posting uses the network outside of an action \(clocks\.test\.mjs:\d+\)/ })
})

test("pino has the run's time outside of actions", async () => {
  const [{ now }] = await twice('logging', () => (log.info('in the workflow'), pawl.act('log', () => pause(5).then(() => log.info('in the action')))))
  assert.deepEqual(logged.map(time => Math.sign(time - now)), [0, 1, 0])
})

test('spans have their own ids, shift no draws, and are exported without a warning', async () => {
  const provider = new TracerProvider({ spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter({ url }), scheduledDelayMillis: 1 })] })
  trace.setGlobalTracerProvider(provider)
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
  const exported = once(web, 'posted')
  const [first, replayed] = await twice('tracing', async () => {
    const span = provider.getTracer('test').startSpan('booking')
    if (!pawl.replaying()) provider.getTracer('test').startSpan('first attempt').end()
    span.end()
    const draw = Math.random()
    await pawl.actOn('wait for the export', () => exported.then(() => {}), draw)
    return span.spanContext().spanId
  })
  await provider.shutdown()
  assert.notEqual(first.value, replayed.value)
  assert.deepEqual(warnings, [])
})

test("a pool that a workflow makes connects in an action, and has the machine's time there", async () => {
  let pool
  let released
  const [{ now, value }] = await twice('querying', () => {
    pool ??= new pg.Pool({ connectionString: process.env.DATABASE_URL, idleTimeoutMillis: 20 })
    released ??= once(pool, 'remove')
    return pawl.act('query', async () => (await pool.query('SELECT $1::timestamptz AS sent FROM pg_sleep(0.01)', [await pause(5).then(() => new Date())])).rows[0].sent)
  })
  assert.ok(value > now)
  await released // its timer for idle connections works
  await pool.end()
  assert.deepEqual(warnings, [])
})
