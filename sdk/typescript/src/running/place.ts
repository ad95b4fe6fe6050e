import { dirname, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const frames = (error: unknown): [file: string, line: string][] =>
  [...String((error as Error | null)?.stack).matchAll(/^\s+at (?:async )?(?:.*\()?(.+):(\d+):\d+\)?$/gm)].map(([, file, line]) => [
    file!.startsWith('file:') ? fileURLToPath(file!) : file!,
    line!,
  ])

const ownFolder = dirname(dirname(frames(new Error())[0]?.[0] ?? ''))

/** Returns the application's file and line in the stack of an error. In a bundle there is none. */
export function placeOf(error: unknown): string | undefined {
  const found = frames(error).find(([file]) => !file.startsWith(ownFolder.endsWith(sep) ? ownFolder : ownFolder + sep) && !/^node:|node_modules/.test(file))
  return found && `${relative('.', found[0])}:${found[1]}`
}

/** Returns ` (file:line)` for a message, or nothing. */
export function at(error: Error): string {
  const place = placeOf(error)
  return place ? ` (${place})` : ''
}
