// Each of the usual slips works, or the tutorial's kind of test names its line.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import * as http from 'node:http'
import * as net from 'node:net'
import { after, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'
import pg from 'pg'
import { library } from './library.js'

const web = http.createServer((_, response) => response.end()).listen(0, '127.0.0.1')
const readyForQuery = Buffer.from('Z\0\0\0\x05I')
const postgres = net.createServer(socket => socket.on('error', () => {}).on('data', () => socket.write(readyForQuery))).listen(0, '127.0.0.1')
await Promise.all([once(web, 'listening'), once(postgres, 'listening')])
const url = `http://127.0.0.1:${web.address().port}`
const [coldPool, warmPool] = [0, 1].map(() => new pg.Pool({ host: '127.0.0.1', port: postgres.address().port, user: 'test', ssl: false, idleTimeoutMillis: 0 }))
await warmPool.query('SELECT 1')
after(async () => {
  await Promise.all([coldPool.end(), warmPool.end()])
  postgres.close()
  web.close().closeAllConnections()
})

const slips = {
  clock: [() => Date.now(), () => new Date(), () => Date(), () => String(Temporal.Now.instant())],
  random: [() => Math.random(), () => Array.from({ length: 2 }, Math.random)],
  uuid: [() => crypto.randomUUID(), () => randomUUID()],
  order: [() => [...new Set(['b', 'a', 'c']), ...new Map([[{}, 1], [{}, 2]]).values()]],
  timer: [
    () => new Promise(resolve => setTimeout(resolve, 1)),
    () => pause(1),
    () => clearInterval(setInterval(() => {}, 1)),
  ],
  thread: [
    () => once(new Worker('', { eval: true }), 'exit'),
    () => once(execFile(process.execPath, ['--version']), 'exit'),
  ],
  http: [
    async () => (await fetch(url)).status,
    () => new Promise(resolve => http.get(url, response => resolve(response.resume().statusCode))),
    async () => (await library.send(url)).status,
  ],
  database: [
    async () => (await coldPool.query('SELECT 1')).rows,
    async () => (await warmPool.query('SELECT 1')).rows,
  ],
}

const relatives = [
  () => performance.now(),
  () => process.hrtime(),
  () => process.hrtime.bigint(),
  () => crypto.getRandomValues(new Uint8Array(8)),
  () => randomBytes(8),
  () => randomInt(1000),
  () => randomUUIDv7(),
  () => readFile(new URL(import.meta.url)).then(() => 0),
]

function play(slip) {
  const saved = new Map()
  const flow = pawl.workflow('flow', async () => {
    await pawl.act('first', () => {})
    await pawl.actOn('save', (value, key) => void saved.set(key, value), await slip())
    await pawl.sleep('rest', '1d')
  })
  return explore([flow], async () => {
    saved.clear()
    await pawl.start(flow.ref('a'))
    await advance('2d')
    assert.equal(saved.size, 1)
  }, { failures: 1 })
}

const linesOf = path => readFileSync(new URL(path, import.meta.url), 'utf8').split('\n')
const lineOf = slip => linesOf(import.meta.url).findIndex(line => line.includes(String(slip))) + 1
const verdicts = { works: play, named: slip => assert.rejects(play(slip), new RegExp(`the workflow flow .*slips\\.test\\.js:${lineOf(slip)}\\)`)) }

for (const row of linesOf('../../conform/slips.txt').filter(line => /^\w/.test(line))) {
  const [name, , verdict] = row.split(/\s+/)
  for (const slip of slips[name]) test(`${name} ${verdict}: ${slip}`, () => verdicts[verdict](slip))
}

for (const slip of relatives) test(`named: ${slip}`, () => verdicts.named(slip))

test('a mock of fetch hides no slip', async t => {
  t.mock.method(globalThis, 'fetch', async () => new Response())
  await verdicts.named(slips.http[0])
  assert.equal(fetch.mock.callCount(), 0)
})

test('a comment with a reason silences a finding', async () => {
  await play(() => void performance.now()) // pawl:ignore only logged
  // pawl:ignore only logged
  await play(() => void process.hrtime())
  await verdicts.named(() => void randomInt(2)) // pawl:ignore
})

test('actions, outside and tracers are no slips', () =>
  play(async () => {
    library.span()
    library.flushLater()
    pawl.outside(() => performance.now())
    await pawl.act('all', async () => {
      for (const slip of [...slips.timer, ...slips.http, ...slips.database, ...relatives]) await slip()
    })
  }))

test('a deadline that a library has computed does not move in a replay', async () => {
  const flow = pawl.workflow('booking', async () => {
    const deadline = library.now() + 3_600_000
    await pawl.receive('withdrawal')
    return library.now() < deadline ? 'refund' : 'fee'
  })
  await explore([flow], async () => {
    const run = await pawl.start(flow.ref('a'))
    await advance('2h')
    await pawl.offer(flow.ref('a'), 'withdrawal', true)
    assert.equal(await run.result(), 'fee')
  }, { failures: 0 })
})

test('a token is refreshed at its expiry', async () => {
  const flow = pawl.workflow('token', async expiry => {
    if (Date.now() >= expiry) return 'too late'
    await pawl.sleep('expiry', new Date(expiry))
    assert.ok(Date.now() >= expiry)
    return pawl.act('refresh', () => 'refreshed')
  })
  await explore([flow], async () => assert.equal(await flow.ref('a')(pawl.now().getTime() + 3_600_000), 'refreshed'))
})
