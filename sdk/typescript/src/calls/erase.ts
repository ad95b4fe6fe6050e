// The erasure of a person's data.

import { text } from '../wire/messages.js'
import { actorOf } from './actor.js'
import { read } from './runs.js'

/** Selects the data that `erase` removes. It needs a label or an actor. */
export interface Erasure {
  /** Selects the runs that have all of these labels. */
  labels?: Record<string, string>
  /** Further actors and runs, such as `Customer.ref('ann')`, whatever labels they have. */
  actors?: object[]
  /** Only reports what would be erased. */
  dryRun?: boolean
}

/** What `erase` has erased, or in a dry run would erase. */
export interface Erased {
  /** The number of runs, calls and undos. */
  invocations: number
  /** The workflow and the id of each run, children included. */
  runs: { type: string; id: string }[]
  /** Those of `runs` that had not ended. */
  open: { type: string; id: string }[]
  /** The time by which a running engine has removed the data from its files. It is absent in a dry run, if nothing was selected, and on PostgreSQL or Kafka. */
  filesBy?: Date
}

/**
 * Erases the runs that have all of some labels, and a list of actors: `await erase({ labels: { customer: 'ann' } })`.
 *
 * It cancels the open runs and waits for their undos. Then it removes the runs, with their children, calls and undos, from all lists,
 * histories and later backups, and overwrites the results that `transact` has stored for them. Each actor loses its state and its invocations.
 *
 * It throws `bad_payload` without a label or an actor, or for an empty label. After any other error or a crash, call it again. A workflow
 * must call it in an action.
 */
export async function erase({ labels = {}, actors = [], dryRun = false, ...unknown }: Erasure): Promise<Erased> {
  for (const name of Object.keys(unknown)) throw new TypeError(`erase has no option ${name}: use labels, actors and dryRun`) // a mistyped dryRun would erase
  for (const [key, value] of Object.entries(labels)) text(`the label ${key}`, value) // JSON would drop undefined, and so select more runs
  const named = actors.map(actorOf).map(([type, id]) => ({ type, id }))
  return read('erase', { labels, actors: named, dry_run: dryRun }, value => {
    const { files_by: filesBy, ...done } = value as Erased & { files_by?: string }
    return filesBy ? { ...done, filesBy: new Date(filesBy) } : done
  })
}
