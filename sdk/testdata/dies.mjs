// Places an order, and prints each try of its action. With an argument, it dies in the line after the action.

import { writeSync } from 'node:fs'
import { act, Actor, close, serve } from 'pawl'

class Order extends Actor {
  async place() {
    await act(this, 'charge', () => writeSync(1, 'charged\n'))
    if (process.argv[2]) process.exit(0)
  }

  wait() {}
}

await serve(Order)
await (process.argv[2] ? Order.ref('1').place() : Order.ref('1').wait())
await close()
