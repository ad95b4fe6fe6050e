// Places one order of three actions, for the test that counts its messages.

import { act, Actor, close, serve } from 'pawl'

class Order extends Actor {
  async place() {
    let receipt = ''
    for (const step of ['reserve', 'charge', 'ship']) receipt += await act(this, step, () => step)
    return receipt
  }
}

await serve(Order)
console.log(await Order.ref('1').place())
await close()
