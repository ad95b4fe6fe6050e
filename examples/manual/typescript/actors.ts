// The snippets of the other guides, which run on a real engine.

import { act, actOn, Actor, around, backoff, check, close, count, erase, find, follow, log, readLog, serve, setLabel, start, watch, workflow, type Update } from 'pawl'
import { complete, streamModel } from './partners.js'
import { followSummary, summary } from './runlog.js'
import { trial } from './workflows.js'

// snippet: account
class Account extends Actor {
  balance = 0

  deposit(cents: number): number {
    return (this.balance += cents)
  }
}

// snippet: chat
class Chat extends Actor {
  static readOnly = ['count']
  messages = log<string>()

  async send(prompt: string): Promise<void> {
    const reply = await act(this, 'reply', () => streamModel(prompt, word => this.messages.preview(word)), backoff({ timeout: '2m' }))
    this.messages.append(reply)
  }

  count() {
    return this.messages.length()
  }
}

// snippet: index
class Ticket extends Actor {
  static indexes = ['status']
  status = 'new'

  move(status: string): void {
    this.status = status
  }
}

// snippet: compound-index
class Listing extends Actor {
  static indexes = [{ fields: ['seller', 'ends'], where: { status: 'open' } }]
  seller = ''
  status = 'draft'
  title = ''
  ends = new Date(0)
  price = 0
  // end of snippet

  open(days: number): void {
    Object.assign(this, { seller: 'ann', status: 'open', title: this.id, ends: new Date(Date.UTC(2030, 0, days)), price: 10 * days })
  }
  // snippet: compound-index
}

// snippet: action-reads
const chatExport = workflow('chatExport', (id: string) => actOn('export', transcript, id))

async function transcript(id: string): Promise<string> {
  const chat = Chat.ref(id)
  let text = `${await chat.count()} messages:` // a read-only method
  for await (const [, message] of readLog(chat.messages)) text += ` ${message}`
  return text
}

// snippet: label
const delivery = workflow('delivery', async (customer: string) => {
  setLabel('customer', customer)
  return await actOn('ship', complete, customer)
})

// snippet: renamed-field
class Wallet extends Actor {
  static was = { 'money.amount': 'cents' }
  money = { amount: 0 }

  add(n: number): number {
    return (this.money.amount += n)
  }
}

// snippet: one-commit
class Meter extends Actor {
  static actionsOnly = true
  total = 0

  add(n: number): number {
    return (this.total += n)
  }
}
// end of snippet

export async function main(): Promise<void> {
  console.log('# actors')
  // snippet: hook
  around(async (op, next) => {
    try {
      return await next()
    } catch (e) {
      console.warn(`${op.name} of ${op.actor} has failed: ${e}`)
      throw e
    }
  })
  // snippet: host
  await serve(trial)
  // end of snippet
  await serve(Account, Chat, Ticket, Listing, Meter, Wallet, chatExport, delivery, summary)
  // snippet: account
  // In a handler, a workflow or another actor:
  const balance = await Account.ref('ann').deposit(500)
  // end of snippet
  console.log(balance)
  console.log(await Meter.ref('gas').add(3))
  console.log(await Wallet.ref('ann').add(10))
  await followChat()
  await followSummary()
  await findTickets()
  await findListings()
  console.log(await chatExport.ref('1')('ann'))
  await findRuns()
  await eraseCustomer('ann')
  await showDeliveries('ann')
  console.log(await Account.ref('ann').deposit(1))
  // snippet: foreign
  const shipping = workflow<string, string>('delivery') // another worker runs this workflow
  const run = await start(shipping.ref('18'), 'bo')
  const label = await run.result()
  // end of snippet
  console.log(label)
  console.log('# check')
  // snippet: check
  const findings = await check([trial]) // in place of serve
  if (findings.length > 0) throw new Error(findings.join('\n'))
  // end of snippet
  console.log('0 findings')
  await close()
}

function show(update: Update<string>): boolean {
  console.log(update.kind === 'entry' && update.value)
  return false
}

function showCount(n: number): boolean {
  console.log(n)
  return false
}

async function followChat(): Promise<void> {
  const [chat, cursor] = [Chat.ref('ann'), '']
  await chat.send('hello')
  // snippet: follow
  for await (const update of follow(chat.messages, cursor)) {
    if (!show(update)) break
  }
  // snippet: watch
  for await (const n of watch(chat.count)) {
    if (!showCount(n)) break
  }
  // end of snippet
}

async function findTickets(): Promise<void> {
  await Ticket.ref('t1').move('waiting')
  // snippet: find
  for await (const found of find(Ticket, 'status', 'waiting')) console.log(found.id)
  const counts = await count(Ticket, 'status') // Map { 'waiting' => 1 }
  // end of snippet
  console.log(counts.get('waiting'))
}

async function findListings(): Promise<void> {
  await Listing.ref('vase').open(1)
  await Listing.ref('lamp').open(3)
  // snippet: compound-find
  const open = find(Listing, 'ends', {}, { where: { seller: 'ann', status: 'open' }, descending: true, fields: ['title', 'price'] })
  for await (const { fields } of open) console.log(fields.title, fields.price)
  // end of snippet
}

// snippet: my-runs
async function showDeliveries(customer: string, cursor?: string): Promise<string | undefined> {
  const page = await delivery.page({ labels: { customer }, limit: 20, cursor, values: true })
  for (const run of page.runs) console.log(run.id, run.status, run.input, run.result)
  return page.next // undefined on the last page
}
// end of snippet

// snippet: erase
async function eraseCustomer(id: string): Promise<void> {
  const erased = await erase({ labels: { customer: id }, actors: [Account.ref(id)] })
  console.log(`erased runs: ${erased.runs.length}`)
}
// end of snippet

async function findRuns(): Promise<void> {
  await delivery.ref('17')('ann')
  await showDeliveries('ann')
  // snippet: runs
  const steps = await delivery.steps('17')
  // end of snippet
  console.log(steps[0]?.name)
}
