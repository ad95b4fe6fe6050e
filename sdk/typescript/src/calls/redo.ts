// The redo of a workflow's run from a step.

import { text, type Fields } from '../wire/messages.js'
import { operate } from './runs.js'

/** What `Workflow.redo` does with a run and its children. */
export interface RedoPlan {
  run: string
  /** The step at which the redo begins. Without one the run goes on where it is. */
  from?: string
  /** The reason if that is not the step that was named. */
  why?: string
  steps?: { name: string; kind: string; fate: 'again' | 'was_undone' | 'undo' | 'report' | 'repeat' | 'keeps_result' | 'same_key' | 'keeps_answer' | 'goes_on' }[]
  children?: RedoPlan[]
  digest?: string
}

/** @internal */
export const redoRun = (workflow: string, id: string, options: Fields): Promise<RedoPlan> => operate('redo', { workflow, id: text('the id of a run', id), ...options })
