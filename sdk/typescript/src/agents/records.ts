// The recorded forms of the results and the errors of a framework's models and tools.

import { isData } from '../values/data.js'
import { Failure } from '../wire/errors.js'

/** @internal A value that is data, or else its JSON, which is all that a model would see of it. */
export type Recorded = { value: unknown } | { json: string }

/** @internal */
export function recorded(value: unknown): Recorded {
  return isData(value) ? { value } : { json: JSON.stringify(value, bytesAsBase64) ?? 'null' }
}

function bytesAsBase64(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name] // the toJSON of a Buffer has changed the value
  return original instanceof Uint8Array ? Buffer.from(original).toString('base64') : value
}

/** @internal */
export const restored = (record: Recorded): unknown => ('json' in record ? JSON.parse(record.json) : record.value)

/**
 * @internal The recorded form of an exception. A framework shows the exception of a tool to the model, and continues.
 * A later attempt of the method must get the same exception, or it would find answers that were recorded for another history.
 */
export class Raised extends Failure {
  static code = 'AgentException'
  readonly errorName: string

  constructor(error: unknown) {
    super(error instanceof Error ? error.message : typeof error === 'string' ? error : JSON.stringify(error))
    this.errorName = error instanceof Error ? error.name : 'Error'
  }

  /** Returns an Error with the recorded name and message. */
  rebuilt(): Error {
    return Object.assign(new Error(this.message), { name: this.errorName })
  }
}
