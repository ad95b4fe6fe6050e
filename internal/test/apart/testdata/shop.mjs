// The shop in TypeScript's package. See ../doc.go.
import { appendFileSync, existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import * as pawl from 'pawl'

pawl.defaultPolicy(pawl.backoff({ timeout: '5m' }))

const { SHOP_DIR, SHOP_NAME } = process.env

async function perform(step, { id, bytes, gate }) {
  appendFileSync(`${SHOP_DIR}/ledger`, `${id} ${step} ${SHOP_NAME}\n`)
  if (step === 'charge' && gate !== '-') {
    while (!existsSync(`${SHOP_DIR}/${gate}`)) await setTimeout(50)
  }
  return 'x'.repeat(bytes)
}

const order = pawl.workflow('order', async purchase => {
  let sum = 0
  for (const step of ['reserve', 'charge', 'pack', 'ship', 'mail']) sum += (await pawl.actOn(step, input => perform(step, input), purchase)).length
  return sum
})

async function place(line) {
  const [id, bytes, gate] = line.split(' ')
  const run = await pawl.start(order.ref(id), { id, bytes: Number(bytes), gate })
  return run.result()
}

await pawl.serve(order)
const server = createServer(connection => {
  createInterface(connection).once('line', async line => connection.end(`${await place(line).catch(String)}\n`))
}).listen(`${SHOP_DIR}/${SHOP_NAME}.sock`)
process.once('SIGTERM', () => server.close(() => pawl.close()))
