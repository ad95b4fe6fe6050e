// The removal of an actor's whole state.

import { running } from '../running/context.js'
import type { Execution } from '../running/execution.js'
import { Entries } from '../running/map.js'
import { misuse } from '../running/misuse.js'

/**
 * In a method: deletes the actor's fields, maps and logs, so that it is like a new actor. The fields have their initial values at once.
 * Like any write, the deletion is stored only if the method succeeds.
 *
 * Log positions restart at 1, and clients that `follow` a log get a `gap`. `#private` fields, schedules, subscriptions and queued calls are
 * kept.
 */
export function clearState(): void {
  const run = running('clearState') as Execution
  if (run.inWorkflow) throw misuse('bad_method', 'clearState is for actors, and a workflow has no state: use the option keep to limit how long an ended run stays')
  const state = run.instance.state!
  const blank = run.type.make(run.message.to[1])
  for (const name of Object.getOwnPropertyNames(state.object)) {
    const field = state.object[name]
    if (field instanceof Entries) field.clear()
  }
  run.effect({ op: 'clear_state', unset: state.names() })
  state.reset(blank)
}
