// The recorded answers that the engine sends ahead of a replay. The engine checks each answer that the code takes.

import { restored } from '../wire/marks.js'
import type { Fields, Message } from '../wire/messages.js'

const waiting = new Set<unknown>(['act', 'acted', 'call', 'wait']) // the engine answers any other request first

export class Ahead {
  answers: Message[] = []
  /** The unanswered requests of the run, in order. */
  readonly open = new Map<number, Fields>()

  /** Removes the next answer, and returns it as the `done` of its request. Without that request it drops all answers. */
  take(): Message | undefined {
    const answer = this.answers.shift()
    const request = answer && this.#requestFor(answer)
    if (!answer || !request) return void (this.answers = [])
    answer.op = 'done'
    answer.n = request['n'] as number
    answer.first = (request['any'] as unknown[] | undefined)?.indexOf(answer.name)
    return restored(answer)
  }

  #requestFor(answer: Message): Fields | undefined {
    const fitting: Fields[] = []
    for (const request of this.open.values()) {
      const fits = request['op'] === answer.op && hasName(request, answer.name)
      if (!waiting.has(request['op'])) return fits ? request : undefined
      if (fits) fitting.push(request)
    }
    return fitting[answer.of ?? 0]
  }
}

function hasName(request: Fields, name: unknown): boolean {
  const { all, any, to } = request as Record<string, unknown[] | undefined>
  if (all) return all.length === 1 && all[0] === name
  return any ? any.includes(name) : name === (request['name'] || `${to?.join('/')}.${request['method']}`)
}
