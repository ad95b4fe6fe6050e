// Makes the mistakes of a user of the TypeScript package, and prints each situation with its message as a line of JSON.

import * as pawl from 'pawl'
import { advance } from 'pawl/testing'

const { act, actOn, Actor, all, answer, backoff, close, connect, defaultPolicy, delegate, offer, receive, serve, sleep, start, tail, tell, undo, undoFunction, workflow } = pawl

connect({ logger: () => {} })
defaultPolicy(backoff({ timeout: '10s' }))

const print = (situation, text) => console.log(JSON.stringify({ situation, text }))

/** Prints the error of each piece of code. */
async function printErrors(situations) {
  for (const [situation, code] of Object.entries(situations)) print(situation, await Promise.resolve().then(code).then(() => '', e => e.message))
}

const charge = async cents => `receipt for ${cents}`
const refund = undoFunction('refund', () => {})

await printErrors({
  'A duration has an unknown unit.': () => backoff({ timeout: '10 sek' }),
  'An option of backoff is misspelled.': () => backoff({ retries: 3 }),
  'An option of limit is misspelled.': () => pawl.limit('bank', { concurrency: 3 }),
  'An option of workflow is misspelled.': () => workflow('order', () => {}, { schema: {} }),
  'Two modules declare different default policies.': () => defaultPolicy(backoff({ timeout: '1m' })),
  'The default policy turns off retrying until there is an answer.': () => defaultPolicy(backoff({ patient: false })),
  'An id is a number.': () => workflow('order').ref(17),
  'A web handler calls sleep.': () => sleep('pause', '1s'),
  'A web handler calls tell.': () => tell(workflow('order').ref('17')),
  'start gets an ordinary function.': () => start(charge, 2500),
  'serve gets an ordinary function.': () => serve(charge),
  'A method of an actor has two parameters.': () => serve(class Stock extends Actor { take(item, count) { return [item, count] } }),
  'static readOnly has a misspelled method.': () => serve(class Stock extends Actor { static readOnly = ['shwo'] }),
  'An input contains an instance of a class.': () => start(workflow('order').ref('17'), { link: new URL('https://shop.example') }),
  'An input contains a promise.': () => start(workflow('order').ref('17'), { receipt: charge(2500) }),
  'undo gets an undo function and an input.': () => undo(refund, 2500),
  'offer has nextRun without orStart.': () => offer(workflow('order').ref('17'), 'paid', true, { nextRun: true }),
  'A test calls advance without the fixture.': () => advance('1d'),
})

class Cart extends Actor {
  total = 0
  items = pawl.map()
  pay() { return act('charge', () => charge(2500)) }
  async add() { await act(this, 'price', () => { this.total = 2500 }, pawl.readStep) }
  remind() { return sleep('pause', '1d') }
  checkOut() { tail(this.pay) }
  async change() {
    this.items.set('book', { count: 1 })
    const book = await this.items.get('book')
    book.count++
  }
}

const cart = Cart.ref('ann')
await serve(Cart, refund)
await printErrors({
  'connect is called after serve.': () => connect({}),
  'A method does not pass this to act.': cart.pay,
  'An action changes a field of its actor.': cart.add,
  'A method calls sleep.': cart.remind,
  'A method does not return its tail call.': cart.checkOut,
  'A method changes a value of a large map, and does not set it again.': cart.change,
  'answer is sent to an actor that is not waiting.': () => answer(cart, 'paid', true),
})

let runs = 0
let body
const order = workflow('order', () => body())
await serve(order)

/** Returns code that runs a function as the next order. */
const inOrder = code => () => {
  body = code
  return order.ref(String(++runs))()
}

await printErrors({
  'A workflow calls fetch outside of an action.': inOrder(async () => { await fetch('data:,') }),
  'A workflow does not await a sleep.': inOrder(async () => { sleep('grace', '1d') }),
  'A workflow calls sleep without a name.': inOrder(() => sleep('1d')),
  'A workflow passes an action to all.': inOrder(() => all([actOn('charge', charge, 2500)])),
  'A workflow passes timeout to receive.': inOrder(() => receive('paid', { timeout: '1d' })),
  'A workflow reads the id of a child.': inOrder(() => delegate('pay', cart.pay).id),
  'An action starts another action.': inOrder(() => actOn('ship', () => actOn('charge', charge, 2500), null)),
  'An action returns a Response.': inOrder(() => actOn('ship', () => new Response(), null)),
  'A workflow throws an undeclared error.': inOrder(async () => {
    await actOn('charge', charge, 2500, undo(refund))
    throw new Error('sold out')
  }),
  'An action uses up its attempts.': inOrder(() => actOn('ship', () => Promise.reject(new Error('503')), null, backoff({ attempts: 2, first: 1 }))),
})

await printErrors({ 'A workflow calls setTimeout.': inOrder(() => new Promise(resolve => setTimeout(resolve, 1))) })
await printErrors({ 'The function of an action has an optional second parameter.': inOrder(() => actOn('embed', (text, model = 'small') => text + model, 'hello')) })

/** Returns a release of a workflow whose first step has a name. */
const release = step => workflow('checkout', async () => {
  await actOn(step, charge, 2500)
  await receive('packed')
})

const first = release('charge')
await serve(first)
const run = await start(first.ref('17'))
while (!(await first.steps('17')).some(step => step.name === 'packed')) await new Promise(resolve => setTimeout(resolve, 10))
await close()
await serve(release('collect'))
await offer(first.ref('17'), 'packed', true)
await printErrors({ 'A release renames a step of an open run.': () => run.result() })
await close()
