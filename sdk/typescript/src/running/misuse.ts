// Misuse of the package. It is logged, since the application or one of its libraries may swallow the error.

import { PawlError } from '../wire/errors.js'
import { logOnce } from '../wire/logging.js'

/** Logs a misuse, and returns the error to throw. */
export function misuse(code: string, text: string): PawlError {
  logOnce('error', text)
  return new PawlError(code, text)
}
