// Runs the patterns of the Vercel AI SDK in each way that compare.py judges.

import { act, Actor, around, current, notDone, sleep, start, workflow } from 'pawl'
import { advance, explore } from 'pawl/testing'
import { durable, toolKey } from 'pawl/vercel-ai'

const effects = []
const tried = new Set()
let attempts = 0

export function effect(name, key = current() ? toolKey() : String(effects.length)) {
  effects.push([name, key])
  return `${name} is done`
}

/** Returns the arguments before the name of an action: the actor in a method, and none in a workflow. */
export const actorOf = owner => (owner instanceof Actor ? [owner] : [])

/** Protects an effect as code of the method must. */
export const ownAction = async (owner, name) => (current() ? act(...actorOf(owner), name, key => effect(name, key)) : effect(name))

/** Fails every other try of an action before its code, so that the run goes to disk and replays. */
function suspend(step) {
  if (tried.delete(step)) return
  tried.add(step)
  throw notDone('a replay comes first', '10m')
}

async function observed(results) {
  const seen = { results, effects: effects.splice(0), attempts, requests: await (await fetch(process.env.OPENAI_BASE_URL)).json() }
  attempts = 0
  return seen
}

/** A pattern gets a function in place of `durable`, and an object with the field `notes`. */
export async function main(patterns, groups) {
  const resultOf = (name, adapt, owner = { notes: [] }) => {
    attempts++
    return patterns[name](adapt, owner).then(JSON.stringify, e => `raised ${e}`)
  }
  const flow = async name => {
    const result = await resultOf(name, durable)
    const first = await act('first result', () => result)
    await sleep('replay', '1h')
    return [first, result]
  }
  const asWorkflow = workflow('flow', flow)
  class Host extends Actor {
    static actionsOnly = true
    notes = []
    async run(name) {
      const result = await resultOf(name, (...args) => durable(this, ...args), this)
      const first = await act(this, 'first result', () => result)
      await act(this, 'replay', suspend)
      return [first, result]
    }
  }
  around(async ({ kind, actor, name }, next) => {
    // The step that records the members of a model's last error has them only from memory, as the guide says.
    if (kind === 'action' && actor.includes('each step') && !name.endsWith(' error')) suspend(`${actor} ${name}`)
    return next()
  })

  const seen = Object.fromEntries(Object.keys(patterns).map(name => [name, {}]))
  for (const names of JSON.parse(groups)) {
    let name
    const scenario = async () => {
      for (name of names) {
        seen[name]['without Pawl'] = await observed([await resultOf(name, settings => settings)])
        for (const way of ['workflow', 'workflow, each step', 'method, each step']) {
          const id = `${name} ${way}`
          const started = await start(way.includes('method') ? Host.ref(id).run : asWorkflow.ref(id), name)
          await advance('2d')
          seen[name][way] = await observed(await started.result())
        }
      }
    }
    await explore([asWorkflow, Host], scenario, { failures: 0, rests: true }).catch(e => observed((seen[name].error = e.message)))
  }
  console.log(JSON.stringify(seen))
}
