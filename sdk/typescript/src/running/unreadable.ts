// Code that would lose a field of a value does not run. The engine moves the actor to another release, or holds it. It finds most such
// fields itself, by the forms of the first values. This file has the cases that only the package knows.

import type { FormerNames } from '../values/former.js'
import { ownerOf } from '../values/forms.js'
import type { Schema } from '../values/shape.js'
import { pathOf, unreadBy, type Lack } from '../values/unread.js'
import { PawlError } from '../wire/errors.js'
import type { Fields } from '../wire/messages.js'
import type { Run } from './run.js'

/** A lack with the name of its durable field, or of the method whose input has it. */
type Finding = [of: string, lack: Lack]

const isAccepted = (run: Run, name: string): boolean => !!run.message.accepted?.includes(name)

function isExcused(run: Run, of: string, lack: Lack): boolean {
  const name = `${of}.${pathOf(lack)}`
  return !!run.type.of.removed?.includes(name) || isAccepted(run, name)
}

function refuseLoss(run: Run, findings: Finding[], input = false): void {
  if (findings.length === 0) return
  const lacks = findings.map(([of, lack]) => ({ of, path: pathOf(lack), place: lack.steps.join('.'), renamed: lack.isRenamed, input }))
  if (!run.ended && run.link.counts(run)) run.link.send({ op: 'lacks', run: run.message.run, lacks })
  const { of, path } = lacks[0]!
  throw new PawlError('bad_state', `the ${input ? 'input of' : 'stored'} ${run.type.name}.${of} has the field ${path}, which this release lacks`)
}

/** Rejects if the schema of a method strips a field of its input that counts. */
export async function checkInput(run: Run, schema: Schema): Promise<void> {
  const { method, input, check_input: check } = run.message
  const lacks = await unreadBy(schema, input, lack => (check === 'all' || lack.isRenamed) && !isExcused(run, method, lack))
  refuseLoss(run, lacks.map(lack => [method, lack]), true)
}

/** Returns a recorded entry of a map or a log with the present names of its fields. It throws if an object has both names of a field. */
export function entryOf<V>(run: Run, name: string, names: FormerNames | undefined, recorded: V): V {
  if (!names) return recorded
  const findings: Finding[] = []
  const entry = names.present(recorded, steps => dropsOrNotes(run, name, steps, findings))
  refuseLoss(run, findings)
  return entry
}

function dropsOrNotes(run: Run, of: string, steps: string[], findings: Finding[]): boolean {
  const lack = { steps, isRenamed: true }
  if (isExcused(run, of, lack)) return true
  findings.push([of, lack])
  return false
}

/** The part of a state that loadChecked uses. */
interface Loading {
  load(recorded: Fields, drops: (name: string, steps: string[]) => boolean): void
  rewrite(name: string): void
}

/** Loads the recorded fields without the parts that an operator has given up. It throws if an object has both names of a field. */
export function loadChecked(run: Run, state: Loading, recorded: Fields, description: Fields): void {
  const findings: Finding[] = []
  const changed = dropAccepted(run, recorded, description)
  state.load(recorded, (name, steps) => {
    if (isAccepted(run, `${name}.${pathOf({ steps, isRenamed: true })}`)) changed.push(name)
    return dropsOrNotes(run, name, steps, findings)
  })
  refuseLoss(run, findings)
  for (const name of changed) state.rewrite(name)
}

/** Deletes the accepted fields that the class lacks, which the engine names as they are stored. Returns the durable fields that have had some. */
function dropAccepted(run: Run, recorded: Fields, description: Fields): string[] {
  const { fields = [], was = {}, forms = {} } = description as { fields?: string[]; was?: Record<string, string>; forms?: Fields }
  return (run.message.accepted ?? []).flatMap(accepted => {
    const [stored, ...steps] = accepted.split('.')
    const name = fields.find(field => (was[field] ?? field) === stored)
    if (name === undefined) {
      if (!fields.includes(accepted)) delete recorded[accepted] // the engine deletes a whole durable field
      return []
    }
    if (steps.length === 0 || ownerOf(forms[name], steps)) return []
    delete ownerOf(recorded[name], steps)?.[steps.at(-1)!]
    return [name]
  })
}
