import { act, Actor, serve } from 'pawl'
import { measure, steps } from './load.mjs'

const actionsOnly = process.argv[2] === 'actions-only'

class Counter extends Actor {
  static actionsOnly = actionsOnly
  count = 0
  add(n) {
    return (this.count += n)
  }
}

class Order extends Actor {
  static actionsOnly = actionsOnly
  receipt = ''
  async place() {
    let receipt = ''
    for (const step of steps) receipt += await act(step, () => step)
    return (this.receipt = receipt)
  }
}

await serve(Counter, Order)
measure(id => Counter.ref(id).add(1), id => Order.ref(id).place())
