// The application of drain.test.js. As a program it is the old process, which prints its events and gets its gates opened by lines.

import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import * as pawl from 'pawl'

const isOld = process.argv[1] === fileURLToPath(import.meta.url)
const gates = new Map()

export function gate(name) {
  if (!gates.has(name)) {
    let open
    gates.set(name, { passed: new Promise(resolve => (open = resolve)), open })
  }
  return gates.get(name)
}

/** The events of both processes. Each one opens the gate of its name. */
export const events = []

export function note(event) {
  if (isOld) return console.log(event)
  events.push(event)
  gate(event).open()
}

const where = isOld ? 'old' : 'new'
const work = (name, until) => async () => (note(`${name} on ${where}`), until && gate(until).passed)

/** Only the new process hosts it. */
export class Desk extends pawl.Actor {
  async hold(until) {
    note(`call of ${this.id}`)
    await gate(until).passed
  }
}

async function watched(id, code) {
  try {
    await code()
    return where
  } catch (e) {
    note(`${id} catches an error`)
    throw e
  }
}

async function steps(id, until, act = pawl.act) {
  await act('first', work(`first of ${id}`, until))
  await act('second', work(`second of ${id}`))
}

export class Meter extends pawl.Actor {
  where() { return where }
  step() { return watched(this.id, () => steps(this.id, 'step', (...action) => pawl.act(this, ...action))) }
}

export const order = pawl.workflow('order', (until, id) => watched(id, async () => {
  const call = () => Desk.ref(id).hold(until)
  try {
    if (id.startsWith('calling')) await call()
    else if (id.startsWith('cleaning')) await pawl.cleanUp(call)
    else if (id.startsWith('branching')) await Promise.all([call(), steps(id, 'step')])
    else await steps(id, until)
  } finally {
    await pawl.cleanUp(() => pawl.act('last', work(`last of ${id}`)))
  }
}))

if (isOld) {
  process.on('SIGTERM', () => void pawl.close('5m').then(() => process.stdin.destroy()))
  createInterface(process.stdin).on('line', name => gate(name).open())
  await pawl.serve(Meter, order)
  note('ready')
}
