// The steps that clean up, which a cancellation does not stop, and the effects that are final.

import { context, running, runningWorkflow } from '../running/context.js'
import { request } from './request.js'

/**
 * Runs cleanup steps that must happen even after a cancellation or a deadline:
 *
 * ```ts
 * finally { await cleanUp(() => actOn('delete', deleteServer, server)) }
 * ```
 *
 * Without `cleanUp`, a canceled workflow or method cannot start an action, and neither can the actors that it calls. Inside it, actions,
 * calls, waits and children are stopped only by a forced cancellation, so give each wait a time limit.
 */
export function cleanUp<T>(code: () => T): T {
  running('cleanUp')
  return context.run({ ...context.getStore(), cleansUp: true }, code)
}

/**
 * In a workflow: makes all completed steps final, so that a later failure or cancellation does not undo them. For example, a subscription
 * calls `await dropUndos()` after each paid month, so that a failure in June does not refund May.
 *
 * It covers all parallel branches, and the steps from before a tail call. A step that has not returned yet keeps its undo. Each
 * `undoFinally` of the completed steps runs now, and `dropUndos` waits for it.
 */
export function dropUndos(): Promise<void> {
  runningWorkflow('dropUndos', 'return a value and continue with a tell')
  return request({ op: 'drop_undos' }, () => {})
}
