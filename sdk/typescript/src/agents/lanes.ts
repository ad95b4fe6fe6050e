// Tells apart the agents that have one name in one attempt of a method or a workflow.

import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import * as stored from '../values/storedtexts.js'
import { Memory } from './memory.js'

const attempts = new WeakMap<Run, Map<string, Namesakes>>()

/**
 * @internal The agents with one name. Their lanes are numbered in the order in which they begin.
 * In a method that order must not depend on which step ends first. A workflow records the lane of each run instead.
 */
export class Namesakes {
  readonly memory = new Memory()
  readonly #taken = new Map<number, string>() // the digest of the prompt of the run that has a lane, by its number
  readonly #answered = new Map<number, string>() // likewise, that in the lane's first answer: see takeLane
  openSteps = 0
  #differs = false // an agent has found an answer to another prompt

  constructor(readonly name: string, readonly ordered: boolean) {}

  static in(run: Run, name: string): Namesakes {
    const byName = attempts.get(run) ?? attempts.set(run, new Map()).get(run)!
    return byName.get(name) ?? byName.set(name, new Namesakes(name, run.inWorkflow)).get(name)!
  }

  get lanes(): number {
    return this.#taken.size
  }

  /** Notes the prompts of the lanes of a workflow's run in which the release ae02bb2f has recorded answers. */
  noteAnswers(prompts: Record<string, string>): void {
    for (const [number, prompt] of Object.entries(prompts)) this.#answered.set(Number(number), prompt)
  }

  /** Returns the next number, unless the noted answers show that the order of the runs has changed. */
  takeLane(prompt: string, run: Run): number {
    let number = 1
    while (this.#taken.has(number)) number++
    if (this.#answered.get(number) !== prompt) {
      const own = [...this.#answered].filter(([, answered]) => answered === prompt).map(([lane]) => lane)
      const free = own.find(lane => !this.#taken.has(lane))
      if (free && this.#answered.has(number)) number = free
      else if (own.some(lane => (this.#taken.get(lane) ?? prompt) !== prompt)) {
        run.complain('bad_method', stored.answersOfAnotherAgent(this.name))
      }
    }
    this.#taken.set(number, prompt)
    return number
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
