// Examines the outcome with which an operator has settled an action. The engine records that outcome only if it fits.

import { valueOf } from '../values/data.js'
import { lostMembers } from '../values/members.js'
import { problemOf } from '../values/problem.js'
import { parsed, type Schema } from '../values/shape.js'
import { thrownOf, type ErrorClass } from '../values/thrown.js'
import { codeOf, Failure, inherits, thrownCodes } from '../wire/errors.js'
import type { Fields, Message } from '../wire/messages.js'
import type { Run } from './run.js'

/** Returns the fields of the acted. */
export async function verdictOn(run: Run, finding: Message, schema: Schema | undefined): Promise<Fields> {
  if (finding.refusal) return { finding: true, ...onRefusal(finding.refusal, finding.text ?? '', run.type.errors ?? []) }
  return { finding: true, text: await unfitValue(finding, schema).catch(e => problemOf(e).message || 'the result does not fit') }
}

const isFailure = (c: ErrorClass): boolean => inherits(c.prototype, Failure)

/** JavaScript cannot list the subclasses of Failure. So any code passes, unless the workflow lists such classes. */
function onRefusal(code: string, message: string, listed: readonly ErrorClass[]): Fields {
  const others = listed.filter(c => !isFailure(c))
  const other = others.find(c => c.name === code)
  if (other) return { error: { message, thrown: thrownOf(Object.setPrototypeOf(new Error(message), other.prototype), listed) } }
  const declared = listed.filter(isFailure).map(codeOf)
  if (declared.length === 0 || [...declared, ...thrownCodes()].includes(code)) return {}
  const choices = [...declared, ...others.map(c => c.name), 'Failure for a declared error without a class']
  return { text: `the workflow's option errors has no class with the code ${code}: use ${choices.join(', ')}` }
}

async function unfitValue(finding: Message, schema: Schema | undefined): Promise<string | undefined> {
  const given = valueOf(finding)
  if (!schema) return undefined
  const [lost] = lostMembers(given, await parsed('the result', schema, given))
  return lost && `the result${lost.path} is not in the schema`
}
