// The check before a deployment, which serve also makes.

import { onRecordedData, requestWithCode } from './rehearse.js'
import { typeOf, type Servable } from './type.js'
import { withoutValues } from '../values/problem.js'
import { errorOf } from '../wire/errors.js'
import type { Link } from '../calls/link.js'
import type { Hosted } from '../running/execution.js'
import { LogField } from '../running/log.js'
import { Entries } from '../running/map.js'
import { logLine } from '../wire/logging.js'
import { restore } from '../wire/marks.js'
import type { Fields } from '../wire/messages.js'
import { setTimeout } from '../wire/timers.js'

interface Sample {
  type: string
  field?: string
  map?: boolean
  method?: string
  where: string
  value: unknown
  marks?: string
}

interface Findings {
  misfits: string[]
  samples: Sample[]
  summary?: string
}

/**
 * Checks, before you deploy, that this code is compatible with the stored data. Returns one sentence for each problem, so an empty array
 * means that it found none. It serves nothing, and changes nothing.
 *
 * ```ts
 * const problems = await check([order, refund, Stock])
 * ```
 *
 * Types do not exist at run time, so `check` compares a stored field with that field's initial value, and a stored input with its schema.
 * It also replays open workflow runs as `rehearse` does, at most `PAWL_CHECK_SAMPLE` of each workflow, and prints a summary.
 *
 * If you changed something on purpose, list it in `ignore`: a type (`'Cart'`), or a field, method or step (`'Order.note'`).
 */
export async function check(classes: Servable[], { ignore = [] }: { ignore?: string[] } = {}): Promise<string[]> {
  const types = classes.map(typeOf)
  const found = await onRecordedData(own => requestWithCode<Findings>(own, types, { op: 'check', ignore, sample: process.env['PAWL_CHECK_SAMPLE'] }))
  if (found.summary) console.error(found.summary)
  return misfitsIn(found, types, ignore)
}

/** How long serve waits for its check, which then continues in the background. */
const patience = 1000

/** @internal Logs the misfits of classes that a link now hosts. */
export async function warnOfMisfits(own: Link, classes: Servable[]): Promise<void> {
  const ignore: string[] = process.env['PAWL_CHECK_IGNORE']?.match(/[^\s,]+/g) ?? []
  if (ignore.includes('*') || classes.length === 0 || own.failure) return
  const logged = misfitsOfHosted(own, classes, ignore).then(
    misfits => misfits.forEach(text => logLine('warn', text)),
    (e: Error) => own.failure || logLine('warn', `cannot compare the classes with the recorded data: ${e.message}`),
  )
  await Promise.race([logged, new Promise(resolve => setTimeout(resolve, patience).unref())])
}

async function misfitsOfHosted(own: Link, classes: Servable[], ignore: string[]): Promise<string[]> {
  const types = classes.map(typeOf)
  const request = { op: 'check', types: Object.fromEntries(types.map(t => [t.name, t.description])), ignore, serving: true }
  const reply = await own.request(request) // one sample that is not data must not hide the others
  if (reply.error) throw errorOf(reply.error)
  return misfitsIn(reply.value as Findings, types, ignore)
}

async function misfitsIn({ misfits, samples }: Findings, types: Hosted[], ignore: string[]): Promise<string[]> {
  const settled = new Set(ignore)
  for (const sample of samples) {
    const name = `${sample.type}.${sample.field ?? sample.method}`
    if (settled.has(name)) continue
    const why = await misfit(types.find(t => t.name === sample.type)!, sample).catch((e: Error) => withoutValues(e.message))
    if (!why) continue
    settled.add(name)
    misfits.push(`${name} does not fit ${sample.where}: ${why}`)
  }
  return misfits
}

async function misfit(type: Hosted, { field, map = false, method, value: plain, marks }: Sample): Promise<string | undefined> {
  const value = restore(plain, marks)
  if (field === undefined) {
    const result = (await type.of.input?.[method!]?.['~standard'].validate(value)) as { issues?: { message: string }[] } | undefined
    return result?.issues?.map(i => i.message).join('; ')
  }
  const state = type.make('check')
  const first = state.object[field]
  if (map !== (first instanceof Entries || first instanceof LogField)) return 'only one of them is a map or a log'
  if (map) return undefined
  state.load({ [field]: value })
  return value === undefined ? undefined : difference(field, first, state.object[field])
}

const kind = (value: unknown): string => (Array.isArray(value) ? 'array' : typeof value)

/** Describes how a recorded value differs in shape from the first value of its field. */
function difference(path: string, first: unknown, recorded: unknown): string | undefined {
  if (first == null || recorded === null) return undefined
  if (kind(first) !== kind(recorded)) return `${path} would be ${kind(recorded)}, not ${kind(first)}`
  if (kind(first) !== 'object' || ArrayBuffer.isView(first)) return undefined
  return Object.entries(first).map(([name, member]) => difference(`${path}.${name}`, member, (recorded as Fields)[name])).find(Boolean)
}
