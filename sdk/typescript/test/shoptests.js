// The tests of an application, which fixture.test.js runs with and without the fixture. They mock the bank, and book through HTTP.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { after, describe, test } from 'node:test'
import { promisify } from 'node:util'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'

pawl.connect({ engine: process.env.SHOP_ENGINE, outbox: process.env.SHOP_OUTBOX })

let bank = () => {}
const booking = pawl.workflow('booking', async (_, id) => {
  await pawl.actOn('charge', charged => bank(charged), id)
  return pawl.receive('withdrawal', { within: '3d' }).catch(() => 'expired')
})

const server = createServer((request, response) => void pawl.start(booking.ref(request.url.slice(1))).then(() => response.end()))
await pawl.serve(booking)
await once(server.listen(0, '127.0.0.1'), 'listening')
after(() => {
  server.close().closeAllConnections()
  return pawl.close()
})

const book = id => fetch(`http://127.0.0.1:${server.address().port}/${id}`, { method: 'POST' })
const ids = async () => (await booking.runs()).map(run => run.id)

test('a run goes on while the test waits for its mock', async () => {
  const charged = new Promise(resolve => (bank = resolve))
  await book('1')
  assert.equal(await charged, '1')
  assert.ok(pawl.ready())
})

describe('with the fixture', () => {
  test('each test has empty data, and virtual time', async () => {
    assert.deepEqual(await ids(), [])
    await book('1')
    await advance('71h')
    assert.equal((await booking.runs())[0].status, 'waiting')
    await advance('2h')
    assert.equal((await booking.runs())[0].status, 'done')
  })

  test('subtests and an exploration leave the data of their test', async t => {
    await book('2')
    await t.test('subtest', () => book('3'))
    await explore([booking], async () => assert.equal(await booking.ref('4')(), 'expired'), { failures: 1 })
    assert.deepEqual((await ids()).sort(), ['2', '3'])
  })

  test('a test may serve more', async () => {
    const further = pawl.workflow('further', () => 7)
    await pawl.serve(further)
    assert.equal(await further.ref('1')(), 7)
  })

  test('a wait that never ends fails', { todo: true }, async () => {
    const endless = pawl.workflow('endless', () => pawl.receive('never'))
    await pawl.serve(endless)
    await endless.ref('1')()
  })

  test('a child process does not reach the engine that it names', async () => {
    const program = `import { connect, start, workflow } from 'pawl'
      connect({ engine: process.env.SHOP_ENGINE })
      await start(workflow('booking').ref('child'))`
    assert.equal((await promisify(execFile)(process.execPath, [...process.execArgv.filter(arg => !arg.startsWith('--test')), '--input-type=module', '-e', program])).stdout, '')
  })
})
