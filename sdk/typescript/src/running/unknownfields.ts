// Tells the engine of the stored fields that the code lacks. The engine reports them to operators, once for each field of a type.

import type { FormerNames, UnknownField } from '../values/former.js'
import type { Run } from './run.js'

/** Returns the names in PAWL_CHECK_IGNORE. */
export const changedOnPurpose = (): string[] => process.env['PAWL_CHECK_IGNORE']?.match(/[^\s,]+/g) ?? []

export function reportUnknown(run: Run, name: string, found: UnknownField): void {
  if (run.ended || changedOnPurpose().includes(`${run.type.name}.${name}`)) return
  run.link.send({ op: 'unknown_field', run: run.message.run, name, ...found })
}

/** Returns a recorded entry of a map or a log with the present names of its fields. */
export const entryOf = <V>(run: Run, name: string, names: FormerNames | undefined, recorded: V): V =>
  names ? names.present(recorded, found => reportUnknown(run, name, found)) : recorded
