// Misuse of the package. It is logged, since the application or one of its libraries may swallow the error.

import { PawlError } from '../wire/errors.js'

const logged = new Set<string>()
const mostTexts = 1000

/** Logs a text unless this process has logged it before. */
export function logOnce(level: 'warn' | 'error', text: string): void {
  if (logged.has(text)) return
  if (logged.size === mostTexts) logged.clear()
  logged.add(text)
  console[level](`pawl: ${text}`)
}

/** Logs a misuse, and returns the error to throw. */
export function misuse(code: string, text: string): PawlError {
  logOnce('error', text)
  return new PawlError(code, text)
}
