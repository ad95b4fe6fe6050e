// The snippets about the log of a run.

import { actOn, append, follow, preview, readStep, workflow, type Update } from 'pawl'
import { streamModel } from './partners.js'

// snippet: summary
const summary = workflow('summary', async (notes: string) => {
  append(await actOn('summarize', summarize, notes, readStep))
})

function summarize(notes: string) {
  return streamModel(notes, preview)
}
// end of snippet

function show(update: Update<string>): void {
  if (update.kind === 'entry') console.log(update.value)
}

async function followSummary(): Promise<void> {
  const cursor = ''
  await summary.ref('17')('notes')
  // snippet: follow-run
  for await (const update of follow<string>(summary.ref('17'), cursor)) show(update) // ends with the run
  // end of snippet
}

export { followSummary, summary }
