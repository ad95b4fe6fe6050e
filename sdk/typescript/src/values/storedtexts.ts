// The texts that the record of a run holds as waivers, and that a replay builds again and compares.
// A changed text would park the runs that have the former one, or change their clocks, so each stays byte for byte.

import { textOf } from '../wire/marks.js'
import { data, isData } from './data.js'

export const clockInPackages = "the run's clock in packages"
export const clockInAllCode = "the run's clock in all code"
export const foreignPromise = "a promise that is not Pawl's"

export const allowedSlip = (deed: string): string => `the code ${deed} outside of an action`
export const narrowFailures = (since: number | string): string => `only declared errors are failures since ${since}`
export const losersYield = (since: number | string): string => `the losers of races leave their events since ${since}`
export const recordOfAction = (action: string): string => `the record of ${action}`
export const schemaOfInput = 'the schema of input'
export const schemaOfAnswer = 'the schema of the answer'
export const lostField = (name: string): string => `member ${name}`
export const fieldWithDefault = (name: string, value: unknown): string => `default ${name} ${isData(value) ? textOf(data('', value)) : ''}`

export const unawaitedWait = (run: string, what: string, place: string): string => `${run} does not await ${what}${place}: add await, or pass it to all or any`

export const changeInAction = (action: string, type: string, field: string, place: string): string =>
  `the action "${action}" changes ${type}.${field}${place}, which a retry would lose: return the value, and assign it after the action`

export const changedCopy = (type: string, map: string, key: string, run: string): string =>
  `${type}.${map}[${key}] is a copy, and its change in ${run} is not recorded: call set again to store the change, or change a clone`

export const answersOfAnotherAgent = (name: string): string =>
  `one of the runs of agents with the name "${name}" has got the answers of another: put the added run under patched`

export const callbackReturnsNoData = (callback: string): string => `each replay repeats ${callback}, since its result is not data: move its effect to another callback`

export const keyInSubAgent = 'a tool of a sub-agent takes a key, but the sub-agent starts again after a crash and may decide differently: pass its settings through durable'

export const contextTooLarge = (mostValues: number): string => `a context has over ${mostValues} values: a replay may lack an agent's changes`

export const contextWithoutData = (field: string): string =>
  `an agent has stored a value that is not data in ${field} of its context, so a replay lacks that step's changes`
