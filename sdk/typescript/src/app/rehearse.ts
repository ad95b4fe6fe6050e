// Replays the runs of workflows on the code of this process, without any effect.

import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Link } from '../calls/link.js'
import { link, missingDirectory } from '../calls/process.js'
import type { Hosted } from '../running/execution.js'
import { errorOf } from '../wire/errors.js'
import { logLine } from '../wire/logging.js'
import type { Fields } from '../wire/messages.js'
import { child } from '../wire/transport.js'
import { typeOf, type Servable } from './type.js'

/** One outcome of `rehearse`, shared by `count` runs of one workflow. */
export interface Verdict {
  workflow: string
  /** What these runs would do on this code. `goes_on` means that they would continue. */
  forecast: 'goes_on' | 'new_step' | 'parks' | 'fails' | 'stalls' | 'unknown'
  /** True if the runs are parked now. The forecast then says what they would do after a resume. */
  parked: boolean
  /** The new steps that these runs have already passed in the code, and would therefore run late. */
  added: string[]
  /** The step that does not match the record. After an error, it is the last step before that error. */
  step: string
  reason: string
  count: number
  /** The id of one of these runs. */
  example: string
  /** For the example run: the recorded input and the new one, or the error. It may contain your users' data, so keep it out of logs. */
  detail: string
}

/** The result of `rehearse`: what the existing runs would do if you deployed this code. */
export interface Rehearsal {
  /** A text to print, with one line for each workflow that has runs. */
  summary: string
  /** One sentence for each incompatibility, as `check` returns them. Do not deploy unless it is empty. */
  misfits: string[]
  /** The runs, grouped by what they would do. */
  verdicts: Verdict[]
  /** The number of runs that were not replayed, for example because they are outside of the sample. */
  omitted: number
}

/** The options of `rehearse`. */
export interface RehearseOptions {
  /** Replays at most this many open runs of each workflow, and as many parked runs. Default: all. */
  sample?: number
  /** The path of a file that `pawl invocations save` wrote. Only the run in that file is replayed, and your engine is not used. */
  file?: string
  /** The workflows (`'order'`) and steps (`'order.audit'`) that you changed on purpose, and that should not count as incompatible. */
  ignore?: string[]
}

/**
 * Shows, before you deploy, what the open and parked runs of these workflows would do on this code:
 * `console.log((await rehearse([order])).summary)`.
 *
 * It replays each run as far as its recorded steps go. No action runs and no run changes, so you can use it on production data.
 */
export async function rehearse(workflows: Servable[], { sample = 0, file, ignore = [] }: RehearseOptions = {}): Promise<Rehearsal> {
  const request = { op: 'rehearse', sample: String(sample), ignore, file: file === undefined ? file : await readFile(file, 'utf8') }
  const ask = (own: Link): Promise<Rehearsal> => requestWithCode(own, workflows.map(typeOf), request)
  return file === undefined ? onRecordedData(ask) : onEmptyEngine(ask)
}

let rehearsals = 0

/** @internal Returns the answer to a request that describes types. The engine may run their workflows meanwhile. */
export async function requestWithCode<T>(own: Link, types: Hosted[], request: Fields): Promise<T> {
  const rehearsal = ++rehearsals
  own.rehearsals.set(rehearsal, new Map(types.map(t => [t.name, t])))
  const reply = await own.request({ ...request, rehearsal, types: Object.fromEntries(types.map(t => [t.name, t.description])) })
  if (reply.error) throw errorOf(reply.error) // further runs may still come
  own.rehearsals.delete(rehearsal)
  return reply.value as T // one sample that is not data must not hide the others
}

/** @internal Uses the link of the process, or an empty engine in place of a data directory that does not exist. */
export function onRecordedData<T>(use: (own: Link) => Promise<T>): Promise<T> {
  const directory = missingDirectory()
  if (!directory) return use(link())
  logLine('warn', `the data directory ${directory} does not exist, so there is nothing to check: set PAWL_ENGINE to your application's engine`)
  return onEmptyEngine(use)
}

async function onEmptyEngine<T>(use: (own: Link) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), 'pawl-'))
  const own = new Link(child([], { PAWL_ENGINE: directory, PAWL_OUTBOX: '', PAWL_EMBED_TEMPORARY: '1' }))
  try {
    return await use(own)
  } finally {
    await own.leave()
    await rm(directory, { recursive: true, force: true, maxRetries: 10 })
  }
}
