// Each run has two steps with equal errors, and then fails as its input says.

import { actOn, Actor, delegate, Failure, receive, serve, sleep, start, workflow } from 'pawl'

class Declined extends Failure {}
class Rejected extends Failure {}

function decline() {
  throw new Declined('declined')
}

class Till extends Actor {
  pay() {
    decline()
  }
}

const child = workflow('child', async () => decline())

async function errorOfStep(how, card) {
  try {
    if (how === 'call') await Till.ref('t').pay()
    else if (how === 'delegate') await delegate('pay', child.ref(card)).wait()
    else if (how === 'wait') await receive('pay', { within: '1ms' })
    else await actOn('pay', decline, card)
  } catch (e) {
    return e
  }
}

const cards = workflow('cards', async how => {
  const [first, second] = [await errorOfStep(how, 'A'), await errorOfStep(how, 'C')]
  await sleep('grace', '0s')
  if (how === 'own') throw new Rejected('the review has declined it')
  if (how === 'second') throw second
  if (how === 'group') throw new AggregateError([new Rejected('no'), first])
  if (how === 'equal') decline()
  throw new Rejected('no', { cause: first })
})

await serve(Till, child, cards)
for (const how of process.argv.slice(2)) await (await start(cards.ref(how), how)).result().catch(() => {})
console.log('all have failed')
