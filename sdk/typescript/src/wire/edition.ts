// The edition of this process's program.

const editions = [1, 2]

let declared: number | undefined
let firstDefined: string | undefined

/**
 * Declares the rules for which the program is written. Call it above the first workflow, in the module that defines it, so that
 * tests, `check` and production have the same rules. Several modules may repeat the call.
 *
 * Use edition 2 for new programs. If Pawl cannot verify that a step is safe, it parks the invocation:
 *
 * - A run is parked, with its results and undos, if a replay is not shown to fit its record. So is an invocation that has
 *   undos and ends with an unexpected exception.
 * - The exception of an action is a refusal only if it is a Failure, or has a class in the workflow's option `errors`. After any
 *   other exception the action is tried again with the same key, and after ten tries the invocation is parked.
 * - `saveProgress` throws once the try is canceled or has timed out.
 * - A method passes `this` to its actions.
 *
 * A program without this call has edition 1, which docs/reference/edition-1.md describes.
 */
export function edition(number: 1 | 2): void {
  if (!editions.includes(number)) throw new RangeError(`this release of Pawl has the editions ${editions.join(' and ')}, and not ${JSON.stringify(number)}`)
  if (declared === number) return
  if (declared) throw new Error(`the program is declared as edition ${declared} and as edition ${number}: a program has one edition`)
  if (firstDefined) throw new Error(`edition(${number}) comes after ${firstDefined}: put the call above the first workflow, in the module that defines it`)
  declared = number
}

/** @internal */
export const inEdition2 = (): boolean => declared === 2

/** @internal Notes code whose rules a later declaration could no longer set. */
export function noteDefined(what: string): void {
  firstDefined ??= what
}
