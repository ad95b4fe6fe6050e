// The messages of docs/reference/protocol.md.

import { seconds, type Duration } from './duration.js'
import { dateOf, type Time } from './temporal.js'
import type { Logger } from './logging.js'

export type Fields = Record<string, unknown>
export type Fn = (...input: any[]) => unknown
export type Labels = Record<string, string>

/** A method of an actor. */
export interface Target {
  to: [type: string, id: string]
  method: string
}

/** The only method of a workflow. */
export const workflowMethod = '@workflow'

/** The only method of an undo function. */
export const undoMethod = '@undo'

/** An error on the wire. */
export interface Problem {
  code?: string
  message: string
  pawl?: boolean
  detail?: unknown
  stack?: string
  thrown?: { node?: string; bases?: string[] } // bases has the codes of a Failure's base classes; other languages have other fields
  unknown?: boolean
  undeclared?: boolean // it parks the invocation if it escapes
  unconfirmed?: boolean // of an action that is at most once
  key?: string // of an agent's step that may have happened
  steps?: string[] // from which it comes
}

/** How an attempt of an action has ended. */
export interface Description {
  kind: 'refusal' | 'listed' | 'network' | 'aborted' | 'retry' | 'not_done' | 'signal' | 'misuse' | 'abandoned' | 'unknown'
  place?: 'transaction' | 'agent' | 'model'
  selected?: boolean
  idle?: boolean
  timed_out?: boolean
  after?: number
  retry_after?: number
  status?: number
  sqlstate?: string
  rolled_back?: boolean
  bug?: boolean
  key_unread?: boolean
  for_key?: boolean
  key_closed?: boolean
  framework?: boolean
  class?: string
  text?: string
}

/** A message of the engine. Its op decides which fields it has. */
export interface Message extends Target {
  op: string
  n: number
  run: number
  inv: string
  root?: string
  steps?: string[]
  owner?: string
  prefix?: string
  committed?: boolean
  since?: string
  step: number
  try: number
  obj?: number
  rehearsal?: number
  input?: unknown
  value?: unknown
  state?: Fields
  type?: string // of a convert
  state_version?: number // to which it leads
  error?: Problem
  read?: boolean
  answer?: boolean
  deferred?: boolean
  retrying?: boolean
  name?: string
  answers?: Message[] // each with a name, and a value or an error
  ahead?: Message[] // of an idle: the recorded answers that come next
  of?: number // of such an answer: the position of its request among the open ones with its op and name
  first?: number // the position of the answer to a wait for any
  rests?: boolean // the cancellation is that of a workflow's run which goes to disk
  unknown?: boolean
  key?: string
  turn?: number
  fence?: string // the token of the attempt that this answer allows
  began?: boolean // the start created a run
  run_token?: string // names the run that the start created or found
  unique_id?: string // of a run
  more?: boolean // a scan has ended because of its size
  guess?: boolean // a dry pass or a trial has no result for this new step
  other?: boolean // with guess: the placeholder is that of the second pass
  dry?: boolean // the run is a dry pass of this worker
  from_newer?: boolean // a newer release has started the run, or has recorded the undo
  check_input?: 'all' | 'renamed' // which fields of the input the schema must not strip
  accepted?: string[] // the fields of values that an operator has given up
  level?: string // of a log line
  text?: string
  attributes?: [name: string, value: string][]
  progress?: unknown // of the action that the run undoes
  closes_unless?: string // if a declared error closes the key of this attempt's transaction: the classes of SQLSTATE that do not count as declared
  finding?: boolean // an operator's value or declared error takes the place of this attempt
  refusal?: string // the code of that declared error
  finishes?: boolean // only its time-out and the end of the method's attempt interrupt this attempt of the action
  default_timeout?: number // the progressTimeout of this attempt, if the policy names no timeout
  quiet?: boolean // the value of this attempt needs no answer
  labels?: Labels
  within?: number
  at?: string
  due?: string
  seed?: string // of the random values of a workflow's run
  method_seed?: string // likewise for a method
  arrived?: number // in Unix milliseconds; absent if it equals now
  waived?: string[] // see Waivers
  accepts?: boolean
  now?: number // the recorded clock, in Unix milliseconds
  replays?: boolean
}

/** The options of `connect`. */
export interface Options {
  /**
   * Where Pawl stores its data: a directory, the address of a `pawl serve` (`unix:PATH` or `http(s)://HOST:PORT`), or the URL of an engine
   * such as `postgres://...`. Default: `PAWL_ENGINE`, or else `./data`.
   */
  engine?: string
  /** The access token for a `pawl serve`. Default: `PAWL_TOKEN`. */
  token?: string
  /** How many methods this process runs at once. Read-only methods, and methods that are waiting for Pawl, do not count. Default: 1,000. */
  runs?: number
  /**
   * The version of your application, such as a commit. Pawl shows it in `pawl ps`, and uses it to tell releases apart in an upgrade.
   * Default: `PAWL_APP_VERSION`.
   */
  version?: string
  /**
   * The URL of your PostgreSQL database. Set it if you use `outbox`, so that the engine delivers the rows of `pawl_outbox`. Default:
   * `PAWL_OUTBOX`. If you connect to a `pawl serve`, pass `--outbox` to that server instead.
   */
  outbox?: string
  /** Receives the warnings and errors of this package and of the engine. Default: `console.warn` and `console.error`. */
  logger?: Logger
}

export { seconds, type Duration, type Time }

/** Returns the fields of a message for a delay or a time. */
export function moment(when: Duration | Time | undefined): Fields {
  if (when === undefined) return {}
  const date = dateOf(when)
  if (!date) return { after: seconds(when as Duration) }
  const at = date.toISOString()
  if (!/^\d/.test(at)) throw new RangeError(`${at} is too far away: use a year from 0 to 9999`)
  return { at }
}

/** Returns a name or a key. Plain JavaScript could pass anything, and the engine would end the connection. */
export function text(what: string, value: string): string {
  if (typeof value !== 'string' || value === '' || !value.isWellFormed()) {
    throw new TypeError(`${what} must be a string of Unicode characters that is not empty; it is ${JSON.stringify(value)}`)
  }
  return value
}
