// Tells apart the agents that have one name in one attempt of a method or a workflow.

import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { Memory } from './memory.js'

const attempts = new WeakMap<Run, Map<string, Namesakes>>()

/**
 * @internal The agents with one name. Their lanes are numbered in the order in which they begin. A workflow replays that order.
 * A method does not, so there the order must not depend on which step ends first.
 */
export class Namesakes {
  readonly memory = new Memory()
  lanes = 0
  openSteps = 0
  #differs = false // an agent has found an answer to another prompt

  constructor(readonly name: string, readonly ordered: boolean) {}

  static in(run: Run, name: string): Namesakes {
    const byName = attempts.get(run) ?? attempts.set(run, new Map()).get(run)!
    return byName.get(name) ?? byName.set(name, new Namesakes(name, run.inWorkflow)).get(name)!
  }

  answered(samePrompt: boolean): void {
    this.#differs ||= !samePrompt
    this.refuseIf(this.#differs && this.lanes > 1, 'has another prompt than in an earlier attempt')
  }

  refuseIf(condition: boolean, what: string): void {
    if (!condition || this.ordered) return
    throw misuse('bad_method', `one of several runs with the name "${this.name}" ${what}, so a method could mix up their answers: call durable for each run with its own name, or write a workflow`)
  }
}
