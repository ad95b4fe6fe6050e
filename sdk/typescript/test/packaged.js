// A release for packaging.test.js, which installs or bundles it: node packaged.js DIRECTORY ID [runClock].
// It starts the run or wakes it, and prints what that attempt has read, and its warnings.

import dayjs from 'dayjs'
import * as pawl from 'pawl'
import * as tracer from 'tracer'

const [dir, id, option] = process.argv.slice(2)
pawl.defaultPolicy(undefined, { runClock: option === 'runClock' })

const seen = { warnings: [] }
let woken
const hasWoken = new Promise(resolve => (woken = resolve))
const reads = {
  all: () => ({ own: [Date.now(), +new Date(), Math.random(), crypto.randomUUID()], dayjs: dayjs(), tracer: tracer.now() }),
  constructing: () => ({ own: [+new Date()] }),
  converting: () => ({ own: [+new Date(5), +pawl.now(), Date.UTC(1970), pawl.now() instanceof Date] }),
}

const flow = pawl.workflow('flow', async () => {
  Object.assign(seen, reads[id](), { now: +pawl.now(), isDate: tracer.isDate(new Date(5)) })
  await pawl.act('pause', () => new Promise(resolve => setTimeout(resolve, 20)))
  seen.moved = pawl.now() > seen.now
  for (;;) await pawl.actOn('wake', pid => void (pid === process.pid && woken()), await pawl.receive('go'))
})

async function main() {
  pawl.connect({ engine: `local:${dir}?durability=process`, logger: (_, message) => seen.warnings.push(message) })
  await pawl.serve(flow)
  await pawl.start(flow.ref(id))
  await pawl.offer(flow.ref(id), 'go', process.pid)
  await hasWoken
  await pawl.close()
  console.log(JSON.stringify(seen))
}

void main()
