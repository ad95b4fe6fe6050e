// The actor type Node for the tests of package sdk; peer.py has the same.

import { existsSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { act, Actor, current, Failure, serve } from 'pawl'

class Stopped extends Failure {
  path = ''
}

class Node extends Actor {
  static readOnly = ['readCount']
  count = 0

  add(n) { return (this.count += n) }
  readCount() { return this.count }

  hold(file) {
    return act(this, 'hold', async () => {
      console.log('holding')
      while (!existsSync(file)) await setTimeout(10)
      return current().attempt
    })
  }

  async passOn([next, ...rest]) {
    try {
      if (!next) throw new Stopped('the end')
      await class extends Actor { static type = next }.ref(this.id).passOn(rest)
    } catch (e) {
      if (e instanceof Stopped) e.path += 'N'
      throw e
    }
  }
}

await serve(Node)
console.log('hosting')
if (process.argv[2]) {
  for (let n = 1; n <= process.argv[2]; n++) {
    if ((await Node.ref('own').add(1)) !== n) throw new Error(`call ${n} has not counted once`)
    console.log(`counted ${n}.`)
  }
}
