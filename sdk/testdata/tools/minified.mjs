// A workflow that catches a failure by its class. Prints the effects, or why Pawl has stopped it.

import { act, Failure, undo, undoFunction, workflow } from 'pawl'
import { explore } from 'pawl/testing'

class Taken extends Failure {}

const refund = undoFunction('refund', () => console.log('refunded'))

const order = workflow('order', async () => {
  await act('charge', () => {}, undo(refund))
  try {
    await act('seat', () => Promise.reject(new Taken('A1')))
  } catch (e) {
    if (!(e instanceof Taken)) throw e
    console.log(`another seat after ${e.code}`)
  }
})

await explore([order, refund], () => order.ref('1')(), { failures: 0 }).catch(e => console.log(/a minifier has named[^"]*/.exec(e.message)?.[0] ?? e.message))
