// Pages of the runs of a workflow, with their inputs and results.

import { received } from '../values/data.js'
import { parsed, type Schema } from '../values/shape.js'
import { errorOf, type Failure } from '../wire/errors.js'
import { restored } from '../wire/marks.js'
import { filterOf, read, withDates, type RunFilter, type RunInfo } from './runs.js'

/** The options of `Workflow.page`: a filter, and the page to read. */
export interface RunPageFilter extends RunFilter {
  /** The `next` of the previous page. Leave it out, or pass an empty value, for the first page. */
  cursor?: string | null | undefined
  /** Set it to also get each run's input, result and error. */
  values?: boolean
}

/** A run in a `RunPage`. It has `input`, `result` and `error` only if you passed `values: true`. */
export interface ListedRun<I = unknown, O = unknown> extends RunInfo {
  /** The input of the start, or of the last tail call. For an ended run, it is available until the run leaves the history. */
  input?: I
  result?: O
  /** The error with which the run ended or was parked. */
  error?: Failure
  /** If the input or the result is missing because it could not be decoded, this says why. */
  unreadable?: string
}

/** One page of runs, from `Workflow.page`. */
export interface RunPage<I = unknown, O = unknown> {
  runs: ListedRun<I, O>[]
  /** Pass this as `cursor` to get the next page. It is absent on the last page, and safe to put in a URL. */
  next?: string
}

type Item = ListedRun & { values?: string }

async function decoded({ values, ...run }: Item, schema: Schema | undefined): Promise<ListedRun> {
  if (!values) return run
  const m = restored(JSON.parse(values))
  const decode = async (member: 'input' | 'result', value: unknown, by?: Schema): Promise<void> => {
    try {
      if (value !== undefined) run[member] = await parsed(member, by, received(member, value))
    } catch (e) {
      run.unreadable ??= e instanceof Error ? e.message : String(e)
    }
  }
  await decode('input', m.input, schema)
  await decode('result', m.value)
  return m.error ? { ...run, error: errorOf(m.error) } : run
}

/** @internal */
export function pageOf(workflow: string, filter: RunPageFilter, schema: Schema | undefined): Promise<RunPage> {
  const convert = async (value: unknown): Promise<RunPage> => {
    const page = value as RunPage
    return { ...page, runs: await Promise.all(withDates<Item>(page.runs).map(item => decoded(item, schema))) }
  }
  return read('page', filterOf(workflow, filter), convert)
}
