// The redo of a workflow's run from a step.

import { text, type Fields } from '../wire/messages.js'
import { operate } from './runs.js'

/** Your decisions for the steps of a redo that have no undo and no declaration such as `keepStep`. Both lists contain step names. */
export interface RedoChoices {
  /** These steps keep their recorded results, and these waits keep their events. */
  keep?: string[]
  /** These steps run again, and these waits wait for a new event. */
  repeat?: string[]
}

/** What a redo does to each step of a run and of its children. `Workflow.planRedo` returns it as a preview, and `Workflow.redo` as a receipt. */
export interface RedoPlan {
  run: string
  /** The step from which the run is repeated. If it is absent, the run continues where it is. */
  from?: string
  /** The reason, if `from` is not the step that you named. */
  why?: string
  steps?: {
    name: string
    kind: string
    fate: 'again' | 'was_undone' | 'undo' | 'report' | 'repeat' | 'keeps_result' | 'same_key' | 'keeps_answer' | 'goes_on'
    /** The steps that run again inside this call or child. */
    below?: RedoPlan['steps']
  }[]
  children?: RedoPlan[]
  choices?: RedoChoices
  digest?: string
}

/** @internal */
export const redoRun = (workflow: string, id: string, options: Fields): Promise<RedoPlan> => operate('redo', { workflow, id: text('the id of a run', id), ...options })
