import { act, Actor, serve, workflow } from 'pawl'
import { measure, steps } from './load.mjs'

const actionsOnly = process.argv[2] === 'actions-only'

class Counter extends Actor {
  static actionsOnly = actionsOnly
  count = 0
  add(n) {
    return (this.count += n)
  }
}

const order = workflow('order', async () => {
  let receipt = ''
  for (const step of steps) receipt += await act(step, () => step)
  return receipt
})

await serve(Counter, order)
measure(id => Counter.ref(id).add(1), id => order.ref(id)())
