// A release for packaging.test.js, which installs or bundles it: node packaged.js DIRECTORY [CLOCK].
// It starts the run or wakes it, and prints what that attempt has read, and its warnings.
// With CLOCK, the run records that text for its clock, as under an earlier release of Pawl.

import { Socket } from 'node:net'
import dayjs from 'dayjs'
import * as pawl from 'pawl'
import * as tracer from 'tracer'

const [dir, clock] = process.argv.slice(2)
const { write } = Socket.prototype
Socket.prototype.write = function (text, ...rest) {
  return write.call(this, clock && typeof text === 'string' ? text.replace("the run's clock in all code", clock) : text, ...rest)
}

const seen = { warnings: [] }
let woken
const hasWoken = new Promise(resolve => (woken = resolve))
const read = () => ({ own: [Date.now(), +new Date(), Math.random(), crypto.randomUUID()], dayjs: dayjs(), tracer: tracer.now() })

const flow = pawl.workflow('flow', async () => {
  Object.assign(seen, read(), { now: +pawl.now(), isDate: tracer.isDate(new Date(5)) })
  await pawl.act('pause', () => new Promise(resolve => setTimeout(resolve, 20)))
  seen.moved = pawl.now() > seen.now
  for (;;) await pawl.actOn('wake', pid => void (pid === process.pid && woken()), await pawl.receive('go'))
})

async function main() {
  pawl.connect({ engine: `local:${dir}?durability=process`, logger: (_, message) => seen.warnings.push(message) })
  await pawl.serve(flow)
  await pawl.start(flow.ref('a'))
  await pawl.offer(flow.ref('a'), 'go', process.pid)
  await hasWoken
  await pawl.close()
  console.log(JSON.stringify(seen))
}

void main()
