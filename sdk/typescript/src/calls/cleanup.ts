// What a cancel leaves alone: the steps that clean up, and the effects that are final.

import { context, running, runningWorkflow } from '../running/context.js'
import { request } from './request.js'

/**
 * Runs code whose actions, calls, sleeps, questions and delegates no cancel and no deadline reaches:
 * `finally { await cleanUp(() => actOn('delete', deleteServer, server)) }`.
 *
 * Without it, a canceled method or workflow begins no action, and neither do its callees. Only a forced cancel ends the
 * code, so give its waits a limit.
 */
export function cleanUp<T>(code: () => T): T {
  running('cleanUp').link.need('replay')
  return context.run({ ...context.getStore(), cleansUp: true }, code)
}

/**
 * Declares the effects of a workflow so far final: a later error or cancel does not send their undos. A loop awaits it at the
 * end of each round. It covers all branches, and the undos from before a tail call. It sends each `undoFinally` among them, and waits for
 * those. A step that has not returned its result keeps its undo.
 */
export function dropUndos(): Promise<void> {
  runningWorkflow('dropUndos', 'return a value and continue with a tell').link.need('replay')
  return request({ op: 'drop_undos' }, () => {})
}
