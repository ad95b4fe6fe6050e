// Plays the programs of package ordinary with the habits of promises. ../program.go describes the verbs.

import { openSync, readFileSync, writeSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import * as pawl from 'pawl'

pawl.defaultPolicy(pawl.backoff({ keyLife: '876000h' })) // bank.go gives the reason

const programs = JSON.parse(readFileSync(`${process.env.ORDINARY}/programs.json`, 'utf8'))
const ledger = openSync(`${process.env.ORDINARY}/ledger`, 'a')
const tried = new Set()

class Declined extends pawl.Failure {}

// The code gets a refusal that follows a kill as an error in doubt.
const isDeclined = error => error instanceof Declined || (pawl.outcomeUnknown(error) && error.message.includes('declined'))

const note = (kind, debt, key) => void writeSync(ledger, `${kind} ${debt} ${key}\n`)
const billOf = ({ debt, millis, undo }) => ({ debt, millis, undo })
const duration = ({ millis }) => `${millis}ms`
const decided = (step, decision) => ({ ...step, debt: `${step.debt}=${decision}`, millis: 0 })
const refundOf = bill => (bill.undo ? pawl.undo(Desk.ref(bill.debt).refund, bill.debt) : undefined)

function pay(bill, key) {
  note('pay', bill.debt, key)
  return delay(Math.min(bill.millis, 2 ** 31 - 1), bill.debt) // Node ends a longer timer at once
}

function loseFirstAnswer(bill, key) {
  note('pay', bill.debt, key)
  if (tried.has(bill.debt)) return bill.debt
  tried.add(bill.debt)
  throw pawl.retry(new Error('the answer is lost'), duration(bill))
}

function refuse() {
  throw new Declined('declined')
}

function refuseOnce(bill, key) {
  const bank = tried.has(bill.debt) ? pay : refuse
  tried.add(bill.debt)
  return bank(bill, key)
}

const act = (name, bank, bill, policy) => pawl.act(name, key => bank(bill, key), ...[refundOf(bill), policy].filter(Boolean))
const actOn = (name, bank, bill, policy) => pawl.actOn(name, bank, bill, ...[refundOf(bill), policy].filter(Boolean))

class Desk extends pawl.Actor {
  book(bill) {
    return pawl.act(this, 'book', key => pay(bill, key), ...[refundOf(bill)].filter(Boolean))
  }

  refund(debt) {
    return pawl.act(this, 'refund', key => note('refund', debt, key))
  }
}

const foreman = pawl.workflow('foreman', async bill => {
  const child = pawl.delegate('courier', courier.ref(bill.debt), bill)
  await pawl.receive('ready')
  try {
    return await child.wait()
  } catch (error) {
    throw isDeclined(error) ? pawl.retry(error, duration(bill)) : error
  }
})

const courier = pawl.workflow('courier', async bill => {
  await pawl.offer(foreman.ref(bill.debt), 'ready', true)
  const receipt = await act('pay', pay, bill)
  await pawl.act('gate', () => {
    if (tried.has(bill.debt)) return
    tried.add(bill.debt)
    refuse()
  })
  return receipt
})

const errand = pawl.workflow('errand', async bill => {
  await pawl.sleep('way', duration(bill))
  return act('pay', pay, { ...bill, millis: 0 })
})

const poll = pawl.workflow('poll', async (bill, id) => {
  if (bill.debt.includes('=')) {
    const events = (await pawl.receive('vote')) + (await pawl.receive('vote')) + (await pawl.receive('letter'))
    return act('pay', pay, { debt: bill.debt + events, millis: 0 })
  }
  const cast = (vote, value) => pawl.act('cast', () => pawl.answer(vote.id, value))
  const letter = await pawl.receive('letter')
  for (const value of 'bc') await pawl.offer(poll.ref(id), 'letter', value)
  const vote = await pawl.ask('vote')
  await pawl.any([vote, pawl.receive('veto'), pawl.sleep('end', duration(bill))])
  await cast(vote, 'x')
  await vote.close()
  await cast(await pawl.ask('vote'), 'y')
  await pawl.all([pawl.receive('veto', { within: duration(bill) })])
  return pawl.tail(poll.ref(id), decided(bill, letter))
})

/** One attempt of a run, with a method for each verb. */
class Play {
  books = {}

  constructor(act) {
    this.act = act
  }

  async run(name) {
    note('attempt', name, '-')
    await this.block(programs[name])
    return this.books
  }

  async block(steps) {
    for (const step of steps) await this[step.verb](step)
  }

  async charge(step, bank = pay, policy) {
    this.books[step.debt] = ''
    this.books[step.debt] = await this.act(step.name, bank, billOf(step), policy)
  }

  retry(step) {
    return this.charge(step, loseFirstAnswer)
  }

  async fallback(step) {
    try {
      await this.charge({ ...decided(step, 'first'), undo: false }, refuseOnce)
    } catch (error) {
      if (!isDeclined(error)) throw error
      await this.charge(decided(step, 'second'))
    }
  }

  async timeout(step) {
    let decision = 'prompt'
    try {
      await this.charge(step.items[0], pay, pawl.backoff({ attempts: 1, timeout: duration(step) }))
    } catch (error) {
      if (!pawl.outcomeUnknown(error)) throw error
      decision = 'late'
    }
    await this.charge(decided(step, decision))
  }

  tell(step) {
    pawl.tell(Desk.ref(step.name).book, billOf(step))
    this.books[step.debt] = step.debt
  }

  async call(step) {
    const desk = Desk.ref(step.name)
    this.books[step.debt] = ''
    this.books[step.debt] = await (step.undo ? pawl.once(desk.book, billOf(step), refundOf(step)) : desk.book(billOf(step)))
  }

  async impatient(step) {
    const decision = await Promise.race([this.call(step.items[0]).then(() => 'prompt'), this.sleep(step).then(() => 'late')])
    await this.charge(decided(step, decision))
  }

  sleep(step) {
    return pawl.sleep(step.name, duration(step))
  }

  async receive(step) {
    let answer = 'late'
    try {
      answer = await pawl.receive(step.name, step.millis ? { within: duration(step) } : {})
    } catch (error) {
      if (!(error instanceof pawl.Expired)) throw error
    }
    await this.charge(decided(step, answer))
  }

  async ask(step) {
    const question = await pawl.ask(step.name)
    await pawl.act(`mail ${step.name}`, () => note('question', step.debt, question.id))
    await this.charge(decided(step, await question.wait()))
  }

  poll(step) {
    const { debt } = decided(step, 'axyb')
    this.books[debt] = debt
    return pawl.offer(poll.ref(step.debt), 'letter', 'a', { orStart: billOf(step) })
  }

  async bids(step) {
    const end = pawl.sleep(`end ${step.name}`, duration(step))
    let bids = ''
    while (bids.length < 3) {
      const first = await pawl.any({ bid: pawl.receive(step.name), end })
      if (first.error) throw first.error
      if (first.name === 'end') break
      bids += first.value
    }
    const inTime = bids.length
    while (bids.length < 3) bids += await pawl.receive(step.name)
    await this.charge(decided(step, inTime + bids))
  }

  delegates(step) {
    return step.items.map((item, n) => {
      this.books[item.debt] = ''
      const target = item.verb === 'call' ? Desk.ref(item.name).book : errand.ref(item.debt)
      return pawl.delegate(`${step.name}/${n}`, target, billOf(item), { undo: refundOf(item) })
    })
  }

  async delegate(step) {
    for (const [n, { value, error }] of (await pawl.all(this.delegates(step))).entries()) {
      if (error) throw error
      this.books[step.items[n].debt] = value
    }
  }

  async first(step) {
    const { name: winner, value, error } = await pawl.any({ ...this.delegates(step) })
    if (error) throw error
    this.books[step.items[winner].debt] = value
    delete this.books[step.items[1 - winner].debt]
    await this.charge(decided(step, winner))
  }

  async renew(step) {
    this.books[step.debt] = await pawl.delegate(step.name, foreman.ref(step.debt), billOf(step)).wait()
  }

  async arrivals(step) {
    const children = this.delegates(step).map(async (child, n) => {
      this.books[step.items[n].debt] = await child.wait()
      return n
    })
    await this.charge(decided(step, await Promise.race([...children, this.sleep(step).then(() => 'late')])))
    await Promise.all(children)
  }

  async final(step) {
    await pawl.dropUndos()
    await pawl.cleanUp(() => this.charge(step))
  }

  async rent(step) {
    try {
      await this.block(step.branches[0])
    } finally {
      await pawl.cleanUp(() => this.block(step.branches[1]))
    }
  }

  stamp(step) {
    return this.charge(decided(step, [Number(pawl.now()), pawl.random(), pawl.uuid(step.name)].join()))
  }

  async patched(step) {
    if (await pawl.patched(step.debt)) await this.charge(step)
  }

  fail() {
    throw new Declined('the order is off')
  }

  all(step) {
    return Promise.all(step.branches.map(branch => this.block(branch)))
  }

  pool(step) {
    const queue = step.branches.values()
    const work = async () => {
      for (const branch of queue) await this.block(branch)
    }
    return Promise.all([work(), work()])
  }

  async collect(step) {
    const arrivals = []
    await Promise.all(step.branches.map((branch, n) => this.block(branch).then(() => arrivals.push(n))))
    for (const [rank, n] of arrivals.entries()) {
      await this.charge(decided(step.items[n], rank))
      await this.sleep(step)
    }
  }

  async race(step) {
    const runners = step.branches.map((branch, n) => this.block(branch).then(() => n))
    await this.charge(decided(step, await Promise.race(runners)))
    await Promise.all(runners)
  }

  async decline(step) {
    const shipping = this.all(step)
    try {
      await Promise.all([shipping, this.sleep(step).then(() => this.act(`card ${step.name}`, refuse, {}))])
    } catch (error) {
      if (!isDeclined(error)) throw error
      await this.charge(decided(step, Object.keys(this.books).length))
    }
    await shipping
  }
}

const plain = pawl.workflow('plain', name => new Play(act).run(name))
const checked = pawl.workflow('checked', name => new Play(actOn).run(name))

await pawl.serve(Desk, foreman, courier, errand, poll, plain, checked)
console.log('the player is ready')
