// Runs the model calls and the tools of an agent as actions. It knows no framework.

import { AsyncLocalStorage } from 'node:async_hooks'
import { Actor } from '../calls/actor.js'
import { act } from '../calls/flow.js'
import { backoff, type Backoff } from '../running/backoff.js'
import { context, signal } from '../running/context.js'
import type { Limit } from '../running/limit.js'
import type { Log } from '../running/log.js'
import { misuse } from '../running/misuse.js'
import { ofNetwork } from '../values/network.js'
import { Failure, inDoubt, inherits, meaningOf, outcomeUnknown, PawlError, Retry } from '../wire/errors.js'
import { Raised, recorded, restored } from './records.js'

/** The options of an adapter. */
export interface DurableOptions {
  /** Begins the names of the actions. Two agents in one method need different names. Default: `agent`. */
  name?: string
  /** A log of the actor, to whose previews the model's text is streamed. */
  preview?: Pick<Log<unknown>, 'preview'>
  /** These tools run as code of the method, not as actions, so they can call actors and make their own actions. */
  plainTools?: readonly string[]
  /** Default: 8 tries, with 500 ms before the second. */
  modelPolicy?: Backoff
  /** The default is that of `modelPolicy`. */
  toolPolicy?: Backoff
  /** Each try of a model call waits for these. */
  limits?: readonly Limit[]
}

/** A cancel has stopped the agent. The code is `canceled`. */
export class Stopped<Message = unknown> extends PawlError {
  /** The history so far: the prompt, a result for every tool call, and `text`. A later run can continue from it. */
  messages: Message[] = []

  /** `text` is what the model had streamed of its last answer. */
  constructor(reason: string, readonly text = '') {
    super('canceled', reason)
  }
}

const toolKeys = new AsyncLocalStorage<string>()

/** Returns the idempotency key of the running tool call. The key is the same in every try, also after a crash. */
export function toolKey(): string {
  const key = toolKeys.getStore()
  if (!key) throw misuse('not_in_method', 'toolKey works only in a tool of a durable agent that is not among its plainTools')
  return key
}

const defaultPolicy = backoff({ attempts: 8, first: '500ms' })

/** @internal Names and runs the actions of one agent in one attempt of a method. */
export class AgentActions {
  readonly #actor: Actor | undefined // undefined in a workflow
  readonly #toolCalls = new Map<string, number>()
  #modelCalls = 0
  #modelIsBusy = false
  #fault?: PawlError // an error of Pawl in a tool, which the framework would only show to the model
  readonly options: Required<Omit<DurableOptions, 'preview'>> & DurableOptions

  constructor(actor: Actor | undefined, { name = 'agent', preview, plainTools = [], modelPolicy = defaultPolicy, toolPolicy = defaultPolicy, limits = [], ...unknown }: DurableOptions) {
    if (!(actor instanceof Actor) && !context.getStore()?.run?.inWorkflow) throw new TypeError('the first argument must be the actor whose method runs the agent: pass this')
    for (const other in unknown) throw new TypeError(`the options have ${other}: use name, preview, plainTools, modelPolicy, toolPolicy and limits`)
    if (!Array.isArray(plainTools)) throw new TypeError(`plainTools must be an array of names: write plainTools: ['${plainTools}']`)
    this.#actor = actor
    this.options = { name, preview, plainTools, modelPolicy, toolPolicy, limits }
  }

  /** Returns the model's answer, or throws Stopped. The request passes streamed text to `show`. */
  async callModel<T>(caller: AbortSignal | undefined, request: (signal: AbortSignal, show: (text: string) => void) => PromiseLike<T>): Promise<T> {
    if (this.#fault) throw this.#fault
    if (this.#modelIsBusy) throw misuse('bad_method', 'two runs share one result of durable at the same time: give each its own, with a name')
    const { preview, modelPolicy, limits } = this.options
    const oneTry = async (_key: string, abort: AbortSignal) => {
      let text = ''
      const show = (piece: string) => {
        text += piece
        preview?.preview(piece)
      }
      try {
        return recorded(await request(abort, show))
      } catch (e) {
        if (signal().aborted) return { stopped: text } // it is recorded after a cancel, and dropped after a time-out
        throw e
      }
    }
    this.#modelIsBusy = true
    try {
      const result = await this.#act(`model ${++this.#modelCalls}`, caller, oneTry, modelPolicy, ...limits)
      if ('stopped' in result) throw new Stopped('the agent was stopped while the model was answering', result.stopped)
      return restored(result) as T
    } finally {
      this.#modelIsBusy = false
    }
  }

  /** Returns the result of a tool. After a cancel it throws an error whose text is meant for the model. */
  async callTool(tool: string, callId: string, caller: AbortSignal | undefined, code: (signal: AbortSignal) => Promise<unknown>): Promise<unknown> {
    const name = `tool ${this.#modelCalls} ${tool} ${callId}`
    const count = (this.#toolCalls.get(name) ?? 0) + 1 // some servers give all calls the same id
    this.#toolCalls.set(name, count)
    const oneTry = async (key: string, abort: AbortSignal) => recorded(await toolKeys.run(key, code, abort))
    try {
      return restored(await this.#act(count > 1 ? `${name} ${count}` : name, caller, oneTry, this.options.toolPolicy))
    } catch (e) {
      throw inherits(e, Stopped) ? new Stopped('The user stopped the turn before this tool had finished. It may or may not have taken effect.') : e
    }
  }

  /** `caller` is the application's own signal. Its abort is final, although a time-out otherwise asks for another try. */
  async #act<T>(name: string, caller: AbortSignal | undefined, code: (key: string, abort: AbortSignal) => Promise<T>, policy: Backoff, ...limits: Limit[]): Promise<T> {
    let original: [unknown] | undefined
    const recordingErrors = async (key: string) => {
      try {
        return await code(key, caller ? AbortSignal.any([caller, signal()]) : signal())
      } catch (e) {
        const meaning = meaningOf(e)
        const temporary = meaning instanceof Retry || ofNetwork(e) || policy.selects(e)
        if (signal().aborted || inherits(meaning, Failure) || (temporary && !caller?.aborted)) throw e
        original = [e]
        throw new Raised(e)
      }
    }
    try {
      const action = [`${this.options.name}/${name}`, recordingErrors, policy, ...limits] as const
      return await (this.#actor ? act(this.#actor, ...action) : act(...action))
    } catch (e) {
      if (e instanceof Raised) throw inDoubt(original ? original[0] : e.rebuilt(), outcomeUnknown(e))
      if (!(e instanceof PawlError)) throw e
      throw e.code === 'canceled' ? new Stopped(e.message) : (this.#fault = e)
    }
  }
}
