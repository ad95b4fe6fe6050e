// Replays the runs of workflows on the code of this process, without any effect.

import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Link } from '../calls/link.js'
import { link, missingDirectory } from '../calls/process.js'
import type { Hosted } from '../running/execution.js'
import { hasRule } from '../wire/edition.js'
import { errorOf } from '../wire/errors.js'
import { logLine } from '../wire/logging.js'
import type { Fields } from '../wire/messages.js'
import { child } from '../wire/transport.js'
import { typeOf, type Servable } from './type.js'

/** Counts the runs of a workflow that would do the same. */
export interface Verdict {
  workflow: string
  forecast: 'goes_on' | 'new_step' | 'differs' | 'parks' | 'fails' | 'stalls' | 'unknown'
  /** The runs are parked, and would do this after a resume. */
  parked: boolean
  /** The new steps that they would run late, at places that they have passed. */
  added: string[]
  /** The step that differs, or else the last step before an error. */
  step: string
  reason: string
  count: number
  /** The id of one of the runs. */
  example: string
  /** The two inputs or the error of that run. Keep it out of logs. */
  detail: string
}

/** Says what the runs of workflows would do on this code. */
export interface Rehearsal {
  /** A line for each workflow with runs. */
  summary: string
  /** The sentences that `check` would return. */
  misfits: string[]
  verdicts: Verdict[]
  /** Counts the runs that were not replayed, such as those outside of the sample. */
  omitted: number
}

export interface RehearseOptions {
  /** At most so many open runs of each workflow, and as many parked ones. Default: all. */
  sample?: number
  /** The path of a file from `pawl invocations save`. Only its run is replayed, and the application's engine is not used. */
  file?: string
  /** Workflows (`'order'`) and steps (`'order.audit'`) that were changed on purpose. */
  ignore?: string[]
}

/** Replays the open and parked runs of these workflows as far as they have received. No action begins, and no run changes. */
export async function rehearse(workflows: Servable[], { sample = 0, file, ignore = [] }: RehearseOptions = {}): Promise<Rehearsal> {
  const request = { op: 'rehearse', sample: String(sample), ignore, file: file === undefined ? file : await readFile(file, 'utf8') }
  const ask = (own: Link): Promise<Rehearsal> => {
    own.need('rehearse')
    return requestWithCode(own, workflows.map(typeOf), request)
  }
  return file === undefined ? onRecordedData(ask) : onEmptyEngine(ask)
}

let rehearsals = 0

/** @internal Returns the answer to a request that describes types. The engine may run their workflows meanwhile. */
export async function requestWithCode<T>(own: Link, types: Hosted[], request: Fields): Promise<T> {
  if (hasRule('declared')) own.need('edition')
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
  logLine('warn', `the data directory ${directory} does not exist, so there is nothing to check: is that the application's engine?`)
  return onEmptyEngine(use)
}

async function onEmptyEngine<T>(use: (own: Link) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), 'pawl-'))
  const own = new Link(child([], { PAWL_ENGINE: directory, PAWL_OUTBOX: '' }))
  try {
    return await use(own)
  } finally {
    await own.leave()
    await rm(directory, { recursive: true, force: true, maxRetries: 10 })
  }
}
