import { dirname, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isOfLibrary } from './caller.js'

const frames = (error: unknown): [file: string, line: string][] =>
  [...String((error as Error | null)?.stack).matchAll(/^\s+at (?:async )?(?:.*\()?(.+):(\d+):\d+\)?$/gm)].map(([, file, line]) => [
    file!.startsWith('file:') ? fileURLToPath(file!) : file!,
    line!,
  ])

const ownFolder = dirname(dirname(frames(new Error())[0]?.[0] ?? ''))

/** Returns the application's file and line in the stack of an error. In a bundle there is none. */
export function placeOf(error: unknown): string | undefined {
  const found = frames(error).find(([file]) => !file.startsWith(ownFolder.endsWith(sep) ? ownFolder : ownFolder + sep) && !/^node:|^native$/.test(file) && !isOfLibrary(file))
  return found && `${relative('.', found[0])}:${found[1]}`
}

/**
 * Notes where a method begins its actions, calls and waits, for the message if it does not await them. A stack costs more than
 * the rest of an action. So a method notes its first 1,000 places, and as many again after a message has lacked its place.
 */
export class Places {
  static readonly #most = 1000
  #left = Places.#most

  note(): Error | undefined {
    return this.#left-- > 0 ? new Error() : undefined
  }

  /** Is `at` for a result of note. */
  at(noted: Error | undefined): string {
    if (noted) return at(noted)
    this.#left = Places.#most
    return ''
  }
}

/** Returns ` (file:line)` for a message, or nothing. */
export function at(error: Error): string {
  const place = placeOf(error)
  return place ? ` (${place})` : ''
}
