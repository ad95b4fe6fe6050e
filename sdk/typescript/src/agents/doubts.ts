// A model that is shown the error of a tool often calls the tool again. If the first call may have happened, the second has its key.

import { isDeepStrictEqual } from 'node:util'
import { noteTested } from '../calls/doubt.js'
import { stepsOf } from '../wire/sources.js'

/** @internal A call of a tool. */
export interface ToolCall {
  turn: number // counts the answers of the model
  tool: string
  input: unknown
  openKey?: string // is set while the call, or the one that it repeats, is in doubt
  steps?: string[] // from which its error comes
}

/** @internal The calls of one run of an agent that are in doubt. */
export class CallsInDoubt {
  readonly #calls: ToolCall[] = []

  /** Notes a call that has failed. Parallel calls end in any order, so the list is sorted. */
  add(call: ToolCall, error: unknown): void {
    if (!call.openKey) return
    call.steps = stepsOf(error)
    this.#calls.push(call)
    this.#calls.sort((a, b) => a.turn - b.turn || (a.openKey! < b.openKey! ? -1 : 1))
  }

  /** Returns a new call, which takes over the key of an equal call of an earlier turn. */
  begin(turn: number, tool: string, input: unknown): ToolCall {
    const i = this.#calls.findIndex(call => call.turn < turn && call.tool === tool && isDeepStrictEqual(call.input, input))
    const earlier = i < 0 ? undefined : this.#calls.splice(i, 1)[0]
    noteTested(earlier?.steps)
    return { turn, tool, input, openKey: earlier?.openKey }
  }
}
