// A release for bundles.test.js: node release.js VERSION DIRECTORY ID.
// It starts the run or wakes it, and prints the values of that attempt, the number of its requests and its warnings.

import * as pawl from 'pawl'

const [version, dir, id] = process.argv.slice(2)

const seen = { values: [], requests: 0, warnings: [] }
globalThis.fetch = async () => seen.requests++
let woken
const hasWoken = new Promise(resolve => (woken = resolve))

const flow = pawl.workflow('flow', async () => {
  seen.values = [Date.now(), new Date(), Math.random(), crypto.randomUUID()]
  if (id === 'fetching') void fetch('data:,')
  else await pawl.actOn('save', () => {}, seen.values)
  for (;;) await pawl.actOn('wake', pid => void (pid === process.pid && woken()), await pawl.receive('go'))
})

pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: (_, message) => seen.warnings.push(message) })
await pawl.serve(flow)
await pawl.start(flow.ref(id))
await pawl.offer(flow.ref(id), 'go', process.pid)
await hasWoken
await pawl.close()
console.log(JSON.stringify(seen))
