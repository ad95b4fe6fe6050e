// Writes the log of a workflow's run.

import { context, running } from '../running/context.js'
import { show } from '../running/log.js'
import { misuse } from '../running/misuse.js'
import type { Run } from '../running/run.js'
import { present } from '../values/data.js'
import { runningTry } from './progress.js'

function ofWorkflow(what: string, run: Run): Run {
  if (!run.inWorkflow) throw misuse('bad_method', `${what} works only in a workflow: in an actor, declare a field messages = log(), and write this.messages.${what}`)
  return run
}

/**
 * In a workflow: adds an entry to the run's log, which clients read with `follow(order.ref(id))`. Each entry is stored once, also after a
 * crash. It replaces the text that finished actions have shown with `preview`.
 *
 * In the workflow's own code, `append` is a step like `tell`, and the entry is stored at once. Inside an action it is no step: the entry is
 * stored together with the action's result, and dropped if the attempt fails.
 */
export function append(entry: unknown): void {
  const { run: acting, try: own } = context.getStore()?.try?.continued ?? context.getStore() ?? {}
  const run = ofWorkflow('append', acting && own ? acting : running('append'))
  const message = { op: 'append', value: present('the entry', entry) }
  if (!own) run.effect(message)
  else if (!run.over) run.link.send({ ...message, run: run.message.run, key: own.key, turn: own.turn })
}

/**
 * In an action of a workflow: streams provisional text, such as a model's tokens, to the clients that follow the run. The text is never
 * recorded. It disappears if the attempt fails, and otherwise when the run appends an entry, ends, or leaves memory for a wait. Text beyond
 * 1 MiB is dropped, and readers see `cut`.
 */
export function preview(text: string): void {
  const { run, own } = runningTry('preview')
  show(ofWorkflow('preview', run), own, { key: own.key }, text)
}
