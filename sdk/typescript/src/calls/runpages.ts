// Pages of the runs of a workflow, with their inputs and results.

import { received } from '../values/data.js'
import { parsed, type Schema } from '../values/shape.js'
import { errorOf, type Failure } from '../wire/errors.js'
import { restored } from '../wire/marks.js'
import { filterOf, read, withDates, type RunFilter, type RunInfo } from './runs.js'

/** Selects runs for `Workflow.page`. */
export interface RunPageFilter extends RunFilter {
  /** The `next` of the page before. Without it, or if it is empty, the page is the first. */
  cursor?: string | null | undefined
  /** Reads the inputs, results and errors too. */
  values?: boolean
}

/** A run on a page. It has these members only with `values: true`. */
export interface ListedRun<I = unknown, O = unknown> extends RunInfo {
  /** That of the start, or of the last tail call. An ended run has it until the history drops that run. */
  input?: I
  result?: O
  /** With which it has ended or was parked. */
  error?: Failure
  /** Says why the input or the result cannot be decoded, and is therefore missing. */
  unreadable?: string
}

/** A part of a list of runs. */
export interface RunPage<I = unknown, O = unknown> {
  runs: ListedRun<I, O>[]
  /** The cursor of the next page, if a run follows. It needs no escapes in a URL. */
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
