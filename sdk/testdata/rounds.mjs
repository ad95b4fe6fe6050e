// Runs or replays 60 rounds of a workflow, prints their sum, and dies. With `swapped`, two actions change places.

import { writeSync } from 'node:fs'
import { actOn, Actor, any, serve, sleep, start, workflow } from 'pawl'

class Echo extends Actor {
  sayAgain(n) {
    return n
  }
}

function die(total) {
  writeSync(1, `${total}\n`)
  process.exit(0)
}

async function play() {
  let total = 0
  for (let n = 0; n < 60; n++) {
    const inputs = process.argv.includes('swapped') && n === 30 ? [0 - n, n] : [n, 0 - n]
    const results = await Promise.all(inputs.map(x => actOn('same', same => same, x)))
    total += results[0] * inputs[0] + (await Echo.ref('e').sayAgain(n))
    await sleep('nap', '0s')
    if ((await any([sleep('late', '1d'), sleep('soon', '0s')])).name === 'soon') total++
  }
  await actOn('die', die, total)
}

const rounds = workflow('rounds', play)
await serve(Echo, rounds)
await (await start(rounds.ref('a'))).result()
