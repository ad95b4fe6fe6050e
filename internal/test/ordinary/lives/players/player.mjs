// Plays the lives of package lives with promises. ../life.go describes the verbs, and serve.go the world's interface.

import * as pawl from 'pawl'

pawl.defaultPolicy(pawl.backoff({ keyLife: '876000h' })) // serve.go gives the reason

const programs = await (await fetch(process.env.LIVES)).json()
const declarations = { read: pawl.readStep, repeat: pawl.repeatStep, keep: pawl.keepStep }

const decades = '480000h'

class Refused extends pawl.Failure {}

async function request({ deed, what, sum = 0 }, key) {
  const response = await fetch(process.env.LIVES, { method: 'POST', body: `${deed} ${what} ${sum} ${key}` })
  const receipt = await response.text()
  if (response.status === 402) throw new Refused('refused')
  if (!response.ok) throw new Error(response.statusText)
  return receipt
}

/** Begins with the pages that no earlier try has committed. */
async function requestPaged(order, key) {
  for (let page = pawl.savedProgress() ?? 0; page < order.sum; page++) {
    await request({ deed: 'page', what: order.what, sum: page }, key)
    await pawl.commitProgress(page + 1)
  }
  return request(order, key)
}

const digest = pawl.workflow('digest', async _input => {
  for (const what of await pawl.receiveBatch('note', { most: 2 })) await pawl.actOn('mail', request, { deed: 'mail', what })
})

const claim = pawl.workflow('claim', what => pawl.actOn('give up', request, { deed: 'give_up', what }))

const parcel = pawl.workflow('parcel', async what => what, { keep: '1s' })

const revoke = pawl.undoFunction('revoke', async ({ what }, key) => {
  await request({ deed: 'take_back', what }, key)
})

const undos = {
  undo: ({ what }) => pawl.undo(Desk.ref(what).takeBack, what),
  function: () => pawl.undo(revoke),
  finally: () => pawl.undoFinally(revoke),
}

class Desk extends pawl.Actor {
  async takeBack(what) {
    await request({ deed: 'take_back', what }, pawl.undoneId())
  }

  async checkout(what) {
    await pawl.once('debit', Wallet.ref(what).debit, what)
    await pawl.actOn(this, 'book', request, { deed: 'boot', what })
  }
}

class Wallet extends pawl.Actor {
  debits = 0

  async debit(what) {
    await request({ deed: 'debit', what }, `${what}/${++this.debits}`)
  }
}

/** A helper, so that only the call stack tells two places apart. */
const patched = step => pawl.patched(step.name)

/** One attempt of a run, with a method for each verb. */
class Play {
  constructor(books) {
    this.books = [...books]
    this.parcels = new Map()
  }

  async block(steps) {
    for (const step of steps) {
      await this[step.verb](step)
      if (step.booked) this.books.push(step.order.what)
    }
  }

  async act({ name, order, reads, paged, currency, undo, declared }, ...options) {
    if (undo) options.push(undos[undo](order))
    if (declared) options.push(declarations[declared])
    const receipt = await pawl.actOn(name, paged ? requestPaged : request, currency ? { ...order, currency: '' } : order, ...options)
    if (reads && receipt !== order.what) throw new pawl.Failure(`${order.what} has the receipt ${receipt}`)
  }

  async insist(step) {
    await this.act(step, pawl.backoff({ first: decades, max: decades, keyLife: '960000h' }))
  }

  async sleep(step) {
    await pawl.sleep(step.name, decades)
  }

  async reject() {
    throw new pawl.Failure('the order is not valid')
  }

  async wait(step) {
    await pawl.receive(step.name)
  }

  async gather(step) {
    const events = pawl.receiveBatch(step.name, { most: 1 })
    await events
    await events.reply('passed')
  }

  async note({ order: { what } }) {
    await pawl.offer(digest.ref(what.split('.')[0]), 'note', what, { key: what, orStart: '', nextRun: true })
  }

  async withdraw({ order }) {
    await pawl.cancelRun(claim.ref(order.what), 'withdrawn', { orWait: true })
  }

  async claim({ order }) {
    await pawl.start(claim.ref(order.what), order.what)
  }

  async send({ order }) {
    this.parcels.set(order.what, await pawl.start(parcel.ref(order.what), order.what))
  }

  async collect({ order }) {
    const result = await this.parcels.get(order.what).result()
    if (result !== order.what) throw new pawl.Failure(`${order.what} has the result ${result}`)
  }

  async approve(step) {
    await (await pawl.ask(step.name, step.order)).wait()
  }

  async child({ name, order }, workflow = life) {
    const books = await pawl.delegate(name, workflow.ref(order.what), { id: order.what, number: 0, books: [] }).wait()
    this.books.push(...books)
  }

  async queue(step) {
    await this.child(step, booth)
  }

  async checkout({ order, declared }) {
    const desk = Desk.ref(order.what)
    await (declared ? pawl.once(desk.checkout, order.what, declarations[declared]) : desk.checkout(order.what))
  }

  async all(step) {
    await Promise.all(step.blocks.map(branch => this.block(branch)))
  }

  async guard(step) {
    try {
      await this.block(step.blocks[0])
    } finally {
      await pawl.cleanUp(() => this.block(step.blocks[1]))
    }
  }

  async retrying(step) {
    try {
      await this.block(step.blocks[0])
    } catch (error) {
      // A refusal that follows saved progress, or a try without an answer, is no Refused.
      const isInDoubt = pawl.outcomeUnknown(error) && !(error instanceof pawl.PawlError)
      throw error instanceof Refused || isInDoubt ? pawl.retry(error, '1h') : error
    }
  }

  async bug(step) {
    try {
      step.typo()
    } catch (error) {
      await this.block(step.blocks[0])
      throw error
    }
  }

  async drop() {
    await pawl.dropUndos()
  }

  async either(step) {
    await this.block(step.blocks[(await patched(step)) ? 0 : 1])
  }

  async if(step) {
    if (await patched(step)) await this.block(step.blocks[0])
  }

  async unless(step) {
    if (!(await patched(step))) await this.block(step.blocks[0])
  }
}

const life = pawl.workflow('life', async ({ id, number, books }) => {
  const play = new Play(books)
  await play.block(programs[id][number])
  if (number + 1 === programs[id].length) return play.books
  return pawl.tail(life.ref(id), { id, number: number + 1, books: play.books })
}, { keep: '480000h', was: { 'now *': '*' } })

const booth = pawl.workflow('booth', async ({ id, books }) => {
  const play = new Play(books)
  await play.block(programs[id][0])
  return play.books
}, { limitRuns: pawl.limit('booths', { atOnce: 1 }) })

await pawl.serve(Desk, Wallet, revoke, life, digest, claim, parcel, booth)
console.log('the player is ready')
