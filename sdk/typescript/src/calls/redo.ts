// The redo of a workflow's run from a step.

import { text, type Fields } from '../wire/messages.js'
import { operate } from './runs.js'

/** Decides on the steps of a redo that are not declared, by their names. */
export interface RedoChoices {
  /** The steps that keep their results, and the questions that keep their answers. */
  keep?: string[]
  /** The steps that run again, and the questions that are asked again. */
  repeat?: string[]
}

/** What `Workflow.redo` does with a run and its children. */
export interface RedoPlan {
  run: string
  /** The step at which the redo begins. Without one the run continues where it is. */
  from?: string
  /** The reason if that is not the step that was named. */
  why?: string
  steps?: {
    name: string
    kind: string
    fate: 'again' | 'was_undone' | 'undo' | 'report' | 'repeat' | 'keeps_result' | 'same_key' | 'keeps_answer' | 'goes_on'
    /** What happens again within a call or a delegate. */
    below?: RedoPlan['steps']
  }[]
  children?: RedoPlan[]
  choices?: RedoChoices
  digest?: string
}

/** @internal */
export const redoRun = (workflow: string, id: string, options: Fields): Promise<RedoPlan> => operate('redo', { workflow, id: text('the id of a run', id), ...options })
