// The end of a try, on the real engine. Each case is judged by the effects that stand at a slow partner.

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import * as pawl from 'pawl'
import { Partner } from './partner.js'

pawl.defaultPolicy(pawl.backoff({ timeout: '1m', first: '1ms', max: '1ms' }))

class Declined extends pawl.Failure {}

let dir, partner
beforeEach(async () => ([dir, partner] = [mkdtempSync(join(tmpdir(), 'pawl')), await new Partner().open()]))
afterEach(async () => {
  partner.close()
  await pawl.close(0)
  rmSync(dir, { recursive: true })
})

async function client(path, signal) {
  const response = await fetch(`${partner.url}/${path}`, { method: 'POST', signal })
  if (response.ok) return response.text()
  const error = new Error(`the partner answers ${response.status}`, { cause: response })
  if (response.status === 401 || response.status === 429) throw pawl.notDone(error)
  throw response.status === 402 ? new Declined() : error
}

const send = path => client(path, pawl.signal())
const refund = pawl.undoFunction('refund', (path, _, receipt) => receipt && send(path.replace('charge', 'refund')))
const charge = (id, ...options) => pawl.actOn('charge', send, `charge/${id}`, pawl.undo(refund), ...options)
const post = (...options) => pawl.actOn('post', send, 'post/1', pawl.atMostOnce, ...options)
const verdict = e => (e instanceof Declined ? 'declined' : pawl.outcomeUnknown(e) ? 'unconfirmed' : Promise.reject(e))
const command = async (...args) => (await promisify(execFile)(process.env.PAWL_BIN, [...args, '--engine', dir])).stdout

async function deploy(code, ...others) {
  pawl.connect({ engine: `local:${dir}?durability=process`, version: 'v1', logger() {} })
  const order = pawl.workflow('order', code)
  await pawl.serve(order, refund, ...others)
  return order
}

const resultOf = async code => (await deploy(code)).ref('1')()

async function begin(code) {
  const order = await deploy(code)
  await pawl.start(order.ref('1'))
  return order
}

async function endOf(order) {
  for (let polls = 0; ; polls++, await pause(10)) {
    const [{ status }] = await order.runs()
    if (['done', 'failed', 'parked', 'canceled'].includes(status) || polls === 6000) return status
  }
}

test('ten customers cancel while the bank works, and all get their refunds', async () => {
  const [ids, release, errors] = [[...'0123456789'], partner.hold(), new Set()]
  const order = await deploy((_, id) => charge(id).catch(e => (errors.add(e.code), Promise.reject(e))))
  for (const id of ids) await pawl.start(order.ref(id))
  await partner.received(10)
  for (const id of ids) await pawl.cancelRun(order.ref(id))
  release()
  for (const id of ids) await order.waitUndos(id)
  assert.deepEqual([partner.standing(), partner.requests.length, [...errors]], [[], 20, ['canceled']])
})

test('a cancel interrupts only the try without an undo, and the other goes on saving progress', async () => {
  const release = partner.hold()
  const saving = path => send(path).then(receipt => pawl.commitProgress(1).then(() => receipt))
  const order = await begin(() => Promise.all([pawl.actOn('charge', saving, 'charge/1', pawl.undo(refund)), pawl.act('look', () => send('look').finally(release))]))
  await partner.received(2)
  await pawl.cancelRun(order.ref('1'))
  await order.waitUndos('1')
  assert.deepEqual(partner.standing(), ['look'])
})

/** Fails with an error while the bank works on a charge. */
function failingBesideCharge(error) {
  const release = partner.hold()
  const check = pawl.act('check', () => partner.received(1)).then(() => error && Promise.reject(error)).finally(release)
  return Promise.all([charge(1), check])
}

test('a failed sibling waits for the charge, which is then refunded', async () => {
  const order = await begin(() => failingBesideCharge(new Declined()))
  await order.waitUndos('1')
  assert.deepEqual([await endOf(order), partner.standing()], ['failed', []])
})

test('a bug beside a charge parks the run, and the resumed run has that charge', async () => {
  let bug = new TypeError('a bug')
  const order = await begin(() => failingBesideCharge(bug))
  assert.equal(await endOf(order), 'parked')
  bug = undefined
  await command('runs', 'resume', 'order/1')
  await order.waitUndos('1')
  assert.deepEqual([await endOf(order), partner.requests], ['done', ['charge/1']])
})

test('a post that waits for its next try beside that charge is not in doubt', async () => {
  let isBusy = true
  const busy = path => (isBusy ? Promise.reject(pawl.notDone('busy')) : send(path))
  const order = await begin(() => Promise.all([failingBesideCharge(isBusy && new TypeError('a bug')), pawl.actOn('post', busy, 'post/1', pawl.atMostOnce)]))
  assert.equal(await endOf(order), 'parked')
  isBusy = false
  await command('runs', 'resume', 'order/1')
  assert.deepEqual([await endOf(order), partner.standing()], ['done', ['charge/1', 'post/1']])
})

test('a charge that has lost a race is reported', async () => {
  const release = partner.hold()
  await resultOf(() => Promise.race([charge(1), pawl.act('other', () => partner.received(1))]).finally(release))
  assert.deepEqual(partner.standing(), ['charge/1'])
  assert.match(await command('invocations', 'ls', '--only', 'reports', '--output', 'json'), /charge/)
})

const tooShort = pawl.backoff({ timeout: '5ms', attempts: 3 })

test('the late value of a library without a signal counts', async () => {
  assert.equal(await resultOf(() => pawl.act('mail', () => client('mail'), tooShort)), 'receipt for mail')
  assert.deepEqual(partner.standing(), ['mail'])
})

test('so do its late refusal, and its late notDone', async () => {
  partner.script = [429, 402]
  assert.equal(await resultOf(() => pawl.act('mail', () => client('mail'), tooShort).catch(verdict)), 'declined')
})

for (const [how, look] of Object.entries({ 'taken the signal': () => pawl.signal().aborted, 'failed to save progress': () => pawl.saveProgress(1) })) {
  test(`a late value may be half an export if the code has ${how}`, async () => {
    const half = () => client('page').then(look).then(() => 'half', () => 'half')
    assert.equal(await resultOf(() => pawl.act('export', half, tooShort).catch(verdict)), 'unconfirmed')
  })
}

test('a fee is taken off once, whatever the number of tries', async () => {
  partner.script = [503, 503]
  const left = await resultOf(async () => {
    const payout = { lines: [{ cents: 1000 }] }
    await pawl.actOn('pay', ({ lines: [line] }) => send(`pay/${(line.cents -= 30)}`), payout)
    return payout.lines[0].cents
  })
  assert.deepEqual([partner.requests, left], [['pay/970', 'pay/970', 'pay/970'], 1000])
})

for (const [how, options] of Object.entries({ declared: [pawl.atMostOnce], 'no longer declared': [] })) {
  test(`after a kill, a post that is ${how} at most once is unconfirmed`, async () => {
    const release = partner.hold()
    const poster = spawn(process.execPath, [fileURLToPath(new URL('poster.js', import.meta.url)), dir, partner.url])
    const closed = once(poster, 'close') // its engine holds a pipe too
    await Promise.race([partner.received(1), closed])
    poster.kill('SIGKILL')
    await closed
    release()
    assert.equal(await resultOf(() => pawl.actOn('post', send, 'post/1', ...options).catch(verdict)), 'unconfirmed')
    assert.deepEqual(partner.standing(), ['post/1'])
  })
}

test('an unconfirmed post that escapes waits for a settlement', async () => {
  partner.script = [429, 'lost']
  const order = await begin(() => post())
  assert.equal(await endOf(order), 'parked')
  await command('runs', 'resume', 'order/1')
  assert.equal(await endOf(order), 'parked')
  const [, seen] = /--seen (\w+)/.exec(await command('runs', 'settle', 'order/1'))
  await command('runs', 'settle', 'order/1', 'post', '--seen', seen, '--value', '"found"')
  assert.deepEqual([await order.ref('1')(), partner.standing()], ['found', ['post/1']])
})

test('a method that retries itself does not post again', async () => {
  class Account extends pawl.Actor {
    post() {
      return pawl.act(this, 'post', () => send('post/1'), pawl.atMostOnce).catch(e => Promise.reject(pawl.current().attempt < 3 ? pawl.retry(e, 0) : e))
    }
  }
  partner.script = ['lost']
  await deploy(() => {}, Account)
  await assert.rejects(Account.ref('a').post(), pawl.outcomeUnknown)
  assert.deepEqual(partner.standing(), ['post/1'])
})

test('a drain waits for a post', async () => {
  const release = partner.hold()
  await begin(() => post())
  await partner.received(1)
  await Promise.all([pawl.close('1m'), release()])
  assert.deepEqual([await resultOf(() => post()), partner.standing()], ['receipt for post/1', ['post/1']])
})

test('a try is done in part if only one of its requests is not done', async () => {
  partner.script = [429, 'lost']
  assert.equal(await resultOf(() => pawl.act('post', () => Promise.any([send('post/1'), send('post/1')]), pawl.atMostOnce).catch(verdict)), 'unconfirmed')
})

test('atMostOnce is only for an action that is kept', () => resultOf(async () => {
  assert.throws(() => pawl.tell(pawl.atMostOnce, pawl.workflow('other').ref('1')), { code: 'bad_method' })
  assert.throws(() => post(pawl.repeatStep), TypeError)
  await post(pawl.keepStep)
}))

for (const [script, want] of [[[429, 402], 'declined'], [[503, 429, 402], 'unconfirmed']]) {
  test(`after ${script.join(', ')} a charge is ${want}`, async () => {
    partner.script = script
    assert.equal(await resultOf(() => charge(1).catch(verdict)), want)
  })
}

test('a key does not age while the partner answers 401', async () => {
  partner.script = Array(12).fill(401)
  assert.equal(await resultOf(() => charge(1, pawl.backoff({ keyLife: '50ms' }))), 'receipt for charge/1')
})

test('an approval that nobody answers fails a run without an undo', async () => {
  assert.equal(await endOf(await begin(async () => await pawl.receive('approval', { within: '1ms' }))), 'failed')
})
