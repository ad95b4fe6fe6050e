// The removal of an actor's whole state.

import { running } from '../running/context.js'
import type { Execution } from '../running/execution.js'
import { Entries } from '../running/map.js'
import { misuse } from '../running/misuse.js'

/**
 * In a method: removes the actor's fields, maps and logs, so that its state is that of a new actor. The fields get their first values at
 * once. Like any write, the removal is recorded when the method succeeds.
 *
 * The positions of a log begin again at 1, and its followers get a `gap`. Private fields, schedules, subscriptions and waiting requests stay.
 */
export function clearState(): void {
  const run = running('clearState') as Execution
  if (run.inWorkflow) throw misuse('bad_method', 'clearState is for actors, and a workflow has no state: use the option keep to limit how long an ended run stays')
  run.link.need('clear_state')
  const state = run.instance.state!
  const blank = run.type.make(run.message.to[1])
  for (const name of Object.getOwnPropertyNames(state.object)) {
    const field = state.object[name]
    if (field instanceof Entries) field.clear()
  }
  run.effect({ op: 'clear_state', unset: state.names() })
  state.reset(blank)
}
