// The connection to an engine for tests, which is in memory and has virtual time.

import { Link } from '../calls/link.js'
import { clock } from '../running/context.js'
import { releaseGlobals } from '../running/globals.js'
import { placeOf } from '../running/place.js'
import { SlipFinder } from '../running/slipfinder.js'
import { workflowMethod, type Message } from '../wire/messages.js'
import { setImmediate } from '../wire/timers.js'

/** Of the event loop, after which a method that has given up its open actions has sent its end. */
const turns = 4

export abstract class KitLink extends Link {
  readonly slips = new SlipFinder()

  override where = (error: unknown = new Error()): string | undefined => placeOf(error)

  protected override take(m: Message): void {
    clock.virtual = m.at ?? clock.virtual
    if (m.op === 'ping') return this.#pong(turns)
    if (m.op === 'run' && m.method === workflowMethod) this.slips.beginAttempt()
    super.take(m)
  }

  #pong(left: number): void {
    if (left > 0) setImmediate(() => this.#pong(left - 1))
    else this.send({ op: 'pong' })
  }

  protected finish(): void {
    this.slips.close()
    this.runs.forEach(releaseGlobals)
  }
}
