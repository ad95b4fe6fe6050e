// The values that are the same in each replay of a workflow, and each attempt of a method.

import { randomBytes } from 'node:crypto'
import { callingWorkflow, context, steadyValues } from '../running/context.js'
import { fractionOf, uuidOf } from '../running/draws.js'
import { misuse } from '../running/misuse.js'
import type { Replay } from '../running/replay.js'
import { stackOf } from '../running/stack.js'
import { text, type Fn } from '../wire/messages.js'
import { request } from './request.js'

const callingReplay = (): Replay | undefined => callingWorkflow()?.replay

const draw = (name: string): Buffer => steadyValues()?.draw(name) ?? randomBytes(16)

/**
 * Returns a random number in [0, 1) that is the same in each replay of a workflow, and each attempt of a method. Each call returns a new
 * number.
 *
 * Each `name` has its own sequence, so a release can add a call with a new name without changing the other numbers. The numbers are derived
 * from the invocation's identity, so generate secrets in an action instead. In an action, a read-only method or a client, you get an
 * ordinary random number.
 */
export const random = (name = ''): number => fractionOf(draw(name))

/**
 * Returns a version 4 UUID that is the same in each replay of a workflow, and each attempt of a method. Each `name` has its own sequence,
 * as in `random`. Do not use it as a secret.
 */
export function uuid(name = ''): string {
  return uuidOf(draw(name))
}

/**
 * In a workflow: returns an id that no other run of this workflow has, even if a workflow id is reused. Use it to name the runs and
 * children that you start, so that they do not collide with those of an earlier run: `await start(delivery.ref(uniqueId()), address)`.
 *
 * It is the run's id, such as `o-17`, with a suffix if that id may have been used before: `o-17@2`. It stays the same after a redo or a
 * tail call, so in a loop, append the round.
 */
export function uniqueId(): string {
  const run = context.getStore()?.run
  if (!run?.inWorkflow) throw misuse('not_in_method', "uniqueId works only in a workflow: in a method, count the starts in the actor's state")
  return run.message.unique_id!
}

/**
 * Lets you add or remove steps of a workflow that has open runs. Without it, such a change parks those runs, because the code no longer
 * matches their recorded steps.
 *
 * ```ts
 * if (await patched('audit')) await actOn('audit', audit, order)
 * ```
 *
 * It returns false while a run replays a part that it ran before your change, and true from the run's current point on. Outside of
 * workflows it returns true.
 *
 * If you check one name at several points (call stacks), only the point that the run reached first can change the result, and the others
 * repeat that result. So a patch can move a step across a wait, and a loop switches at its next round.
 */
export function patched(name: string): Promise<boolean> {
  text('the name of a patch', name)
  return callingReplay() ? request({ op: 'patched', name, stack: stackOf(callingWorkflow()!, name, patched as Fn) }) : Promise.resolve(true)
}

/**
 * Returns true while a workflow replays code that it has already run. Use it to avoid duplicate logs and metrics. Never let it decide
 * whether a step runs, or the replay becomes nondeterministic.
 */
export const replaying = (): boolean => callingReplay()?.replays ?? false
