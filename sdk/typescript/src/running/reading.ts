// Tells the engine which fields of a run's input or event a schema drops. The engine parks the run if a release drops a further one.

import { lacksMember, lostByShape, lostMembers, shapeLike } from '../values/members.js'
import { inputShapeOf, type Schema } from '../values/shape.js'
import type { Run } from './run.js'

/** Sends the message `members`. Without `parsed` the schema has rejected the value, and without `question` the value is the input. */
export function reportReading(run: Run, schema: Schema, raw: unknown, parsed: { value: unknown } | undefined, question: string | undefined): void {
  if (typeof raw !== 'object' || !raw || run.over) return
  const shape = inputShapeOf(schema)
  const lost = new Set(parsed ? [...lostMembers(raw, parsed.value)].map(member => member.place).filter(Boolean) : lostByShape(raw, shape))
  if (lost.size === 0 && run.replay!.replays) return
  const renamed = lacksMember(raw, shape) || lacksMember(raw, shapeLike(parsed?.value))
  run.link.send({ op: 'members', run: run.message.run, inv: question, lost: [...lost], renamed: renamed || undefined })
}
