// The edition of this process's program, and the rules of each edition.

const editions = [1, 2, 3]

/** The first edition of each rule. */
const rules = {
  /** The program needs an engine with editions, and may have a default policy. */
  declared: 2,
  /** A workflow's run is parked at each difference from its record, and at each bug. */
  checkedRuns: 2,
  /** Code that is probably wrong is refused or parked, and not only logged. */
  mistakesStop: 2,
  /** Only a declared error says that an action had no effect. Any other exception leaves its action in doubt. */
  declaredRefusals: 2,
  /** A method passes `this` to its actions. */
  actionsNameActor: 2,
  /** `saveProgress` throws once its attempt has been told to stop. */
  progressStopsTry: 2,
  /** An event that an async function takes after losing a race is reported. */
  losersReported: 2,
  /** An action may be declared `atMostOnce`. */
  atMostOnce: 2,
  /** An attempt that changes the input of the next attempt is logged. */
  inputsWatched: 2,
  /** The default policy retries an action until it has an answer. */
  patient: 3,
  /** New runs are exact, and have repeatable globals: see running/globals.ts. */
  exactRuns: 3,
  /** The slips in the code of an exact run are stopped or named: see running/slips.ts. */
  slipsNamed: 3,
  /** Each attempt gets its own copy of its input. */
  inputsCopied: 3,
  /** The end of an attempt counts after its time-out too, unless its code has listened for an interruption. */
  lateEndings: 3,
  /** The time-out also covers the promises in an array that an undo function or a revert returns. */
  jobsTimeOut: 3,
  /** The Retry-After of a model only lengthens the backoff. */
  serverWaits: 3,
  /** The undeclared error of a step keeps that mark through an agent, and as the cause of a bug, so that a release tries the step again. */
  declaredAnswers: 3,
  /** In an exploration, a death aborts the signals of the running attempts. */
  deathsStopTries: 3,
  /** A workflow can ask whether its start created a run. */
  startReplies: 3,
}

/** @internal */
export type Rule = keyof typeof rules

/** @internal Is undefined until the program declares one. */
export let declaredEdition: number | undefined
/** @internal See noteDefined. */
export let firstDefined: string | undefined

/** @internal */
export function declareEdition(number: number): void {
  if (!editions.includes(number)) throw new RangeError(`this release of Pawl has the editions 1 to ${editions.length}, and not ${JSON.stringify(number)}`)
  if (declaredEdition === number) return
  if (declaredEdition) throw new Error(`the program is declared as edition ${declaredEdition} and as edition ${number}: a program has one edition`)
  if (firstDefined) throw new Error(`edition(${number}) comes after ${firstDefined}: put the call above the first workflow, in the module that defines it`)
  declaredEdition = number
}

/** @internal Reports whether an edition, by default that of the program, has a rule. */
export const hasRule = (rule: Rule, edition: number = declaredEdition ?? 1): boolean => edition >= rules[rule]

/** @internal Notes code whose rules a later declaration could no longer set. */
export function noteDefined(what: string): void {
  firstDefined ??= what
}
