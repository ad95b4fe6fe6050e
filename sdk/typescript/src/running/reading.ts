// Tells the engine which members of a run's input or event a schema drops. The engine parks the run if a release drops a further one.

import { lostByShape, lostMembers } from '../values/members.js'
import { inputShapeOf, type Schema } from '../values/shape.js'
import type { Run } from './run.js'

/** Sends the message members. Without `parsed` the schema has rejected the value, and without `question` the value is the input. */
export function reportReading(run: Run, schema: Schema, raw: unknown, parsed: { value: unknown } | undefined, question: string | undefined): void {
  if (typeof raw !== 'object' || !raw || run.over || !(run.message.edition || run.link.can('edition'))) return
  const byShape = [...lostByShape(raw, inputShapeOf(schema))]
  const lost = parsed ? [...lostMembers(raw, parsed.value)].filter(member => member.place) : byShape
  if (lost.length === 0 && run.replay!.replays) return
  const places = new Set(lost.map(member => member.place))
  const renamed = [...lost, ...byShape].some(member => member.isRenamed && places.has(member.place))
  run.link.send({ op: 'members', run: run.message.run, inv: question, lost: [...places], renamed: renamed || undefined })
}
