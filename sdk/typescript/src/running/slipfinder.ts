// Finds the slips that only `explore` looks for, since the search is too slow for production.

import { createHook, executionAsyncResource, type AsyncHook } from 'node:async_hooks'
import nodeCrypto from 'node:crypto'
import { Socket } from 'node:net'
import type { Fn } from '../wire/messages.js'
import { callersOf, deepStack, isApplication } from './caller.js'
import { repeatedRun } from './context.js'
import { intercept, type Call } from './globals.js'
import type { Run, SlipFinding } from './run.js'
import { reportSlip } from './slips.js'

const useAction = 'move that into an action'

/** By the types of Node's async resources. */
const deeds: Record<string, string> = { WORKER: 'starts a thread', PROCESSWRAP: 'starts a process', FSREQCALLBACK: 'uses a file', FSREQPROMISE: 'uses a file' }

function nameCalls(owner: object, names: string[], deed: string, remedy: string): void {
  for (const name of names) intercept(owner, name, ({ run, caller }) => (isApplication(caller) && run.link.slips ? reportSlip(run, deed, remedy) : undefined))
}

function noteSocket({ run, self, callee }: Call): void {
  if (self !== process.stdout && self !== process.stderr) run.link.slips?.noteNetwork(run, callee)
}

export class SlipFinder implements SlipFinding {
  /** The stack of the application's call that has caused an async resource. A pool sends its query from such a resource. */
  readonly #origins = new WeakMap<object, Error>()
  readonly #hook: AsyncHook
  #scenarios = 0

  constructor() {
    const init = (_id: number, type: string, _trigger: number, resource: object): void => {
      const run = repeatedRun()
      if (run?.link.slips !== this || (type === 'PROMISE' && this.#scenarios > 1)) return // a stack for each promise is too slow for all schedules
      const origin = this.#originOf(init)
      if (origin) this.#origins.set(resource, origin)
      if (deeds[type] && isApplication(callersOf(init)[0])) reportSlip(run, deeds[type], useAction)
    }
    this.#hook = createHook({ init })
  }

  beginScenario(): void {
    this.#scenarios++
  }

  /** Is called before each attempt of a workflow. */
  beginAttempt(): void {
    this.#hook.enable()
    for (const [owner, name] of [[performance, 'now'], [process, 'hrtime'], [process.hrtime, 'bigint'], [process, 'uptime']] as const) {
      nameCalls(owner, [name], 'reads a clock of the machine', 'use Date.now()')
    }
    nameCalls(globalThis.crypto, ['getRandomValues'], 'draws a secure random value', useAction)
    nameCalls(nodeCrypto, ['randomBytes', 'randomInt', 'randomFill', 'randomFillSync', 'randomUUIDv7'], 'draws a secure random value', useAction)
    for (const name of ['connect', 'write']) intercept(Socket.prototype, name, noteSocket)
  }

  close(): void {
    this.#hook.disable()
  }

  noteNetwork(run: Run, callee: Fn): void {
    const origin = this.#originOf(callee)
    if (origin) reportSlip(run, 'uses the network', useAction, origin)
  }

  /** Returns the stack of the application's call that has led to a function, through libraries but not through Pawl. */
  #originOf(callee: Fn): Error | undefined {
    const nearest = callersOf(callee).find(source => source !== 'library')
    if (nearest === undefined) return this.#origins.get(executionAsyncResource())
    return isApplication(nearest) ? deepStack() : undefined
  }
}
