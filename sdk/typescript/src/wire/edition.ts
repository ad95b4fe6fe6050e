// The edition of this process's program.

const editions = [1, 2, 3]

let declared: number | undefined
/** @internal See noteDefined. */
export let firstDefined: string | undefined

/** @internal */
export function declareEdition(number: 1 | 2 | 3): void {
  if (!editions.includes(number)) throw new RangeError(`this release of Pawl has the editions 1 to ${editions.length}, and not ${JSON.stringify(number)}`)
  if (declared === number) return
  if (declared) throw new Error(`the program is declared as edition ${declared} and as edition ${number}: a program has one edition`)
  if (firstDefined) throw new Error(`edition(${number}) comes after ${firstDefined}: put the call above the first workflow, in the module that defines it`)
  declared = number
}

/** @internal */
export const inEdition2 = (): boolean => (declared ?? 1) >= 2

/** @internal Notes code whose rules a later declaration could no longer set. */
export function noteDefined(what: string): void {
  firstDefined ??= what
}
