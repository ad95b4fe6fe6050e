// Runs the model calls, the tools and the callbacks of an agent as actions. It knows no framework.

import { randomUUID } from 'node:crypto'
import { Actor } from '../calls/actor.js'
import { atMostOnce, callbackHint, readHint, type Declaration } from '../calls/declaration.js'
import { act, actOn, ofTool, type ActOption } from '../calls/flow.js'
import { backoff, withDefaults, type Backoff } from '../running/backoff.js'
import { context, countsLate, inMethodOf, leaveAction, signal, signalForPawl, unrepeated } from '../running/context.js'
import { describe, recordedAs } from '../running/ending.js'
import { inputOfTries } from '../running/inputs.js'
import type { Limit } from '../running/limit.js'
import type { Log } from '../running/log.js'
import { misuse } from '../running/misuse.js'
import { needsResult } from '../running/placeholder.js'
import type { Run } from '../running/run.js'
import { isData } from '../values/data.js'
import * as stored from '../values/storedtexts.js'
import { Failure, InDoubt, inDoubt, inherits, isInDoubt, meaningOf, PawlError, problems, Retry, undeclaredOfAgents } from '../wire/errors.js'
import type { Description } from '../wire/messages.js'
import { fromSteps, stepsOf } from '../wire/sources.js'
import { clearImmediate, setImmediate } from '../wire/timers.js'
import { CallsInDoubt, type ToolCall } from './doubts.js'
import { inputOf, type Identity } from './identity.js'
import { Journal } from './journal.js'
import { Namesakes } from './lanes.js'
import { digestOf } from './memory.js'
import { errorIn, formOf, Raised, recorded, restored, type End } from './records.js'
import { counted, runningStep, Step } from './steps.js'

/** The options of `durable`. */
export interface DurableOptions {
  /** The prefix of the names of the agent's steps. Give agents that run at the same time in one method different names. Default: `agent`. */
  name?: string
  /** Pawl's function `preview` in a workflow, or a `log` of the actor. The model's text is streamed to the clients that `follow` the run or the log, as previews that are never stored. */
  preview?: ((text: string) => void) | Pick<Log<unknown>, 'preview'>
  /**
   * The names of the tools and callbacks that run as ordinary code of the method or workflow, and not as actions. List a tool here if it
   * calls actors or runs its own actions, because an action can do neither.
   */
  plainTools?: readonly string[]
  /**
   * The names of the tools that must never be retried automatically, because their provider takes no idempotency key. If such a tool loses
   * its response, or the process crashes, Pawl parks the run until an operator says what happened. An error would not be safe here, because
   * the model would call the tool again.
   */
  atMostOnce?: readonly string[]
  /** How to retry a failed model call. By default the first retry comes after 500 ms, and Pawl retries until the model answers. */
  modelPolicy?: Backoff
  /** How to retry a failed tool. The default is the same as for `modelPolicy`. */
  toolPolicy?: Backoff
  /** Limits on model calls, such as your provider's rate limit. Each attempt of a model call waits until all of them allow it. */
  limits?: readonly Limit[]
}

/** Thrown by an agent when its method or workflow is canceled. The `code` is `canceled`. Catch it to save the conversation so far. */
export class Stopped<Message = unknown> extends PawlError {
  /** The conversation so far: the prompt, a result for every tool call, and `text`. Pass it to a later call of the agent to continue. */
  messages: Message[] = []

  /** `text` is the part of its last response that the model had already streamed. */
  constructor(reason: string, readonly text = '') {
    super('canceled', reason)
  }
}

const defaultPolicy = backoff({ first: '500ms' })

/** A model may think for minutes, so it gets Pawl's default timeout, and not one that is meant for the application's other partners. */
const policyOfStep = (policy: Backoff, isModel: boolean): Backoff => withDefaults(policy, !isModel)

/** The error that ends the framework's own retries only stands for those of the provider. */
const isOfFramework = (e: unknown): boolean => e instanceof Error && e.name.startsWith('AI_') && e.name !== 'AI_RetryError'

function addAdvice(e: PawlError): void {
  const advice = ', or name the tool or the callback in plainTools'
  if (e.code === 'read_only' && !e.message.endsWith(advice)) e.message += advice
}

function checkAtMostOnce(tools: readonly string[], plainTools: readonly string[], isNested: boolean): void {
  if (!Array.isArray(tools)) throw new TypeError("atMostOnce must be an array of the names of tools: write atMostOnce: ['post']")
  for (const tool of tools) {
    if (plainTools.includes(tool)) throw new TypeError(`the plain tool ${tool} is not an action, so it cannot be listed in atMostOnce: give atMostOnce to the action in its code`)
    if (isNested) throw misuse('bad_method', `the tool ${tool} of a sub-agent is no action, and cannot be atMostOnce: give that tool to the outer agent`)
  }
}

/** Gives the exception of a step what the engine has said of its record. */
function withMarksOf(failure: Raised | undefined, e: unknown): unknown {
  if (failure && problems.get(failure)?.undeclared) undeclaredOfAgents.add(Object(e))
  return inDoubt(fromSteps(stepsOf(failure), e), isInDoubt(failure))
}

/** Says how the journal keeps the exception of a nested step, which is no action of its own. */
function nestedEnding({ kind, selected }: Description, step: Step): End {
  if (step.isLasting && kind !== 'refusal') return { temporary: true, openKey: step.key }
  return { temporary: kind === 'retry' || kind === 'not_done' || kind === 'network' || kind === 'unknown' || !!selected }
}

/** A model call, a tool or a callback. */
interface Work {
  name: string
  /** The late end of code that has not taken its signal counts. */
  code(takeSignal: () => AbortSignal, step: Step): Promise<End>
  policy: Backoff
  limits?: readonly Limit[]
  hint?: Declaration
  call?: ToolCall
  /** The application's own signal. Its abort is final, although a time-out otherwise asks for another attempt. */
  caller?: AbortSignal
  /** The context that the code may change. */
  shared?: unknown
  /** Runs a callback as code of the method. */
  again?: () => unknown
}

/** @internal Names and runs the steps of one agent in one attempt of a method. Those of a nested agent go to the journal of its parent. */
export class AgentActions {
  readonly #actor: Actor | undefined // undefined in a workflow
  readonly #run: Run
  readonly #namesakes: Namesakes
  readonly #isLate: boolean // another agent with this name was under way before this one was made
  readonly #counts = new Map<string, number>()
  readonly #inDoubt = new CallsInDoubt()
  #lane?: { name: string; number: number }
  #modelCalls = 0
  #modelIsBusy = false
  #inherits = false // the release a6e1fcd9 has recorded the last answer, and may have started its tools
  #fault?: PawlError // an error of Pawl in a tool, which the framework would only show to the model
  #prompt = ''
  #lastId: string = unrepeated(randomUUID)
  #first: AgentActions = this // of the runs that share one result of durable
  #latest: AgentActions = this // of those runs; only the first has it
  #identity?: Identity // in a workflow
  #owner?: AgentActions // see #findOwner
  #finding?: Promise<AgentActions>
  readonly parent: Step | undefined
  readonly options: Required<Omit<DurableOptions, 'preview'>> & DurableOptions

  constructor(actor: Actor | undefined, { name = 'agent', preview, plainTools = [], atMostOnce: onceOnly = [], modelPolicy = defaultPolicy, toolPolicy = defaultPolicy, limits = [], ...unknown }: DurableOptions) {
    leaveAction()
    const here = context.getStore()
    this.parent = here?.action ? runningStep.getStore()?.step : undefined
    if (!(actor instanceof Actor) && !here?.run?.inWorkflow && !runningStep.getStore()) throw new TypeError('the first argument must be the actor whose method runs the agent: pass this')
    for (const other in unknown) throw new TypeError(`durable has no option ${other}: use name, preview, plainTools, atMostOnce, modelPolicy, toolPolicy and limits`)
    if (!Array.isArray(plainTools)) throw new TypeError(`plainTools must be an array of names: write plainTools: ['${plainTools}']`)
    checkAtMostOnce(onceOnly, plainTools, !!this.parent)
    this.#actor = actor
    this.#run = (actor ? inMethodOf(actor, 'durable', () => context.getStore()) : here)!.run!
    this.#namesakes = Namesakes.in(this.#run, name)
    this.#isLate = this.#namesakes.openSteps > 0
    this.options = { name, preview, plainTools, atMostOnce: onceOnly, modelPolicy, toolPolicy, limits }
    if (this.parent) this.parent.isLasting = true
  }

  /** Returns the actions of a run that begins. In a workflow each run has its own, and its steps are found by its identity. */
  begin(identity: Identity): AgentActions {
    const first = this.#first
    first.#prompt = digestOf(JSON.stringify(identity.prompt ?? null))
    if (this.parent || context.getStore()?.action || !this.#run.replay) return first
    const own = (first.#latest = new AgentActions(this.#actor, this.options))
    own.#first = first
    own.#prompt = first.#prompt
    own.#identity = identity
    return own
  }

  /** Returns the actions of the run that started last, for the callbacks that all runs of an agent share. */
  get latest(): AgentActions {
    return this.#first.#latest
  }

  /** Notes the prompt of a run whose settings had none when they were passed to durable. */
  notePrompt(prompt: unknown): void {
    if (this.#identity) this.#identity.prompt ??= prompt
  }

  /** Returns the actions that name the steps of this run. Where an older release has recorded steps, the runs share the lane of the first. */
  #findOwner(identity: Identity): Promise<AgentActions> {
    const { name } = this.options
    return (this.#finding ??= this.#run.link.value({ op: 'agent_run', name, input: inputOf(identity) }, this.#run).then(found => {
      const { lane, prompts = {} } = found as { lane?: number; prompts?: Record<string, string> }
      this.#namesakes.noteAnswers(prompts)
      if (lane) this.#lane = { name, number: lane }
      return (this.#owner = lane ? this : this.#first)
    }))
  }

  /** Returns an id. Those that follow an answer of the model are the same in each replay. */
  nextId(): string {
    const owner = this.#owner ?? this
    return (owner.#lastId = digestOf(owner.#lastId))
  }

  /** Returns the model's answer, or throws Stopped. The request passes streamed text to `show`. */
  async callModel<T>(caller: AbortSignal | undefined, request: (signal: AbortSignal, show: (text: string) => void) => PromiseLike<T>): Promise<T> {
    if (this.#identity && this.#owner !== this) return (await this.#findOwner(this.#identity)).callModel(caller, request)
    if (this.#fault) throw this.#fault
    if (this.#modelIsBusy && (this.parent || !this.#run.replay)) throw misuse('bad_method', 'two runs share one result of durable at the same time: call durable for each run')
    const { preview, modelPolicy: policy, limits } = this.options
    const [name, prompt] = [`model ${++this.#modelCalls}`, this.#prompt]
    let last: unknown
    const code = async (takeSignal: () => AbortSignal): Promise<End> => {
      let text = ''
      const show = (piece: string) => {
        text += piece
        if (typeof preview === 'function') preview(piece)
        else preview?.preview(piece)
      }
      try {
        return { ...recorded(await request(takeSignal(), show)), prompt, seed: randomUUID() }
      } catch (e) {
        if (signal().aborted) return { stopped: text } // it is recorded after a cancellation, and dropped after a time-out
        last = e instanceof Retry && e.reason instanceof Error ? e.reason : e
        throw this.parent ? last : e // a nested agent keeps the retries of the framework
      }
    }
    this.#modelIsBusy = true
    try {
      const end = await this.#perform({ name, code, policy, limits, caller, hint: readHint })
      if (end.stopped !== undefined) throw new Stopped('the agent was stopped while the model was answering', end.stopped)
      this.#lastId = end.seed ?? this.#lastId
      this.#inherits = end.prompt === undefined
      if (!this.parent) this.#namesakes.answered(this.#inherits || end.prompt === prompt)
      return restored(end) as T
    } catch (e) {
      const isGivenUp = (inherits(e, Failure) || e instanceof InDoubt) && !(e as Failure).code && !this.parent // instanceof also matches the recorded error of the provider
      throw isGivenUp ? await this.#withMembers(name, e as Failure, last) : e
    } finally {
      this.#modelIsBusy = false
    }
  }

  /** Adds the fields of the last attempt's error to a Failure. The engine keeps only the text, so a step has the rest. */
  async #withMembers(name: string, givenUp: Failure, last: unknown): Promise<unknown> {
    const failed = await this.#act(`${name} error`, () => Promise.reject(new Raised(givenUp, { raised: formOf(last) })), readHint).catch((e: unknown) => e)
    return failed instanceof Raised ? Object.assign(givenUp, errorIn(failed.stepEnd().raised!), { code: '', name: givenUp.name }) : failed
  }

  /** Returns the result of a tool. After a cancellation it throws an error whose text is meant for the model. */
  async callTool(tool: string, callId: string, input: unknown, caller: AbortSignal | undefined, shared: unknown, execute: (input: unknown, takeSignal: () => AbortSignal) => Promise<unknown>): Promise<unknown> {
    if (this.#identity && this.#owner !== this) return (await this.#findOwner(this.#identity)).callTool(tool, callId, input, caller, shared, execute)
    const name = counted(this.#counts, `tool ${this.#modelCalls} ${tool} ${callId}`) // some servers give all calls the same id
    const call = this.#inDoubt.begin(this.#modelCalls, tool, input)
    const nextInput = inputOfTries(input)
    const hint = this.options.atMostOnce.includes(tool) ? atMostOnce : undefined
    try {
      return restored(await this.#perform({ name, code: async takeSignal => recorded(await execute(nextInput(), takeSignal)), policy: this.options.toolPolicy, hint, call, caller, shared }))
    } catch (e) {
      this.#inDoubt.add(call, e)
      throw inherits(e, Stopped) ? new Stopped('The user stopped the turn before this tool had finished. It may or may not have taken effect.') : e
    }
  }

  /**
   * Returns the result of a callback. A cancellation does not stop a callback. The variables of a closure cannot be recorded, so each
   * replay runs a callback that has waited for nothing and has taken no key.
   */
  async callBack(callback: string, callId: string | undefined, shared: unknown, call: () => unknown): Promise<unknown> {
    if (this.options.plainTools.includes(callback) || this.#run.stage !== 'running') return call()
    if (this.#identity && this.#owner !== this) return (await this.#findOwner(this.#identity)).callBack(callback, callId, shared, call)
    let result: Promise<unknown> | undefined
    const code = async (_: unknown, step: Step): Promise<End> => {
      let waited = false
      const timer = setImmediate(() => (waited = true))
      const value = await (result = (async () => call())()).finally(() => clearImmediate(timer))
      if (isData(value)) return waited || step.isLasting ? { value } : { again: true }
      if (step.isLasting) this.#run.complain('bad_method', stored.callbackReturnsNoData(callback))
      return { again: true }
    }
    const name = counted(this.#counts, callId ? `callback ${callback} ${callId}` : `callback ${callback}`)
    return (await this.#perform({ name, code, policy: defaultPolicy, hint: callbackHint, shared, again: () => result ?? call() })).value
  }

  #perform({ name, code, policy: own, limits = [], hint, call, caller, shared, again }: Work): Promise<End> {
    const policy = policyOfStep(own, hint === readHint)
    const { parent } = this
    const { errors } = this.#run.type
    const journal = parent?.journal ?? new Journal(!!again && !this.#run.inWorkflow, this.#inherits && !again, hint === atMostOnce)
    const path = parent ? `${this.#ownLane().name}/${name}` : ''
    return (parent ?? this.#namesakes).memory.tracking(shared, async tracked => {
      let ran: { error?: unknown } | undefined
      const execute = async (): Promise<End> => {
        const [step, stop, thisTry] = [new Step(journal, path, call?.openKey), signalForPawl(), context.getStore()?.try]
        const abort = caller ? AbortSignal.any([caller, stop]) : stop
        const takeSignal = (): AbortSignal => {
          if (thisTry) thisTry.listens = true
          return abort
        }
        ran = {}
        tracked.begin()
        try {
          const end = await runningStep.run({ step }, code, takeSignal, step)
          if (step.strayKeys > 0 && this.#run.mistake) throw this.#run.mistake // no later attempt would find it again
          return end.again || !shared ? end : { ...end, changes: tracked.changes() }
        } catch (error) {
          const meaning = meaningOf(error)
          if (meaning instanceof PawlError) addAdvice(meaning) // it parks the invocation with this text
          const described: Description = caller?.aborted ? { kind: 'aborted', framework: true } : { ...describe(this.#run, meaning, policy), framework: isOfFramework(meaning) }
          if ((stop.aborted && !(thisTry && countsLate(thisTry))) || (!parent && (described.kind === 'retry' || described.kind === 'not_done' || inherits(meaning, Failure)))) throw error
          ran = { error }
          const end = { raised: formOf(error, errors), changes: tracked.changes() }
          if (parent) return { ...end, ...nestedEnding(described, step) }
          const raised = new Raised(error, end)
          recordedAs.set(raised, [error, { text: `${raised.errorName}: ${raised.message}`, ...described, key_unread: !journal.keyWasRead && !journal.atMostOnce }])
          throw raised
        }
      }
      const part = (suffix: string, oneTry: (key: string) => Promise<End>) =>
        context.run({ ...context.getStore(), ...(again && { cleansUp: true }) }, () => this.#act(name + suffix, oneTry, policy, ...limits, hint, call && ofTool))
      let failure: Raised | undefined
      const end = await (parent ? journal.nested(path, execute) : journal.perform(part, execute, hint === readHint ? 'model' : 'agent')).catch((e: unknown) => {
        const keyInDoubt = problems.get(e as object)?.key
        if (call && keyInDoubt) call.openKey ??= journal.keyOf('') || keyInDoubt
        if (!(e instanceof Raised)) throw e
        failure = e
        return e.stepEnd()
      })
      if (call) call.openKey ??= end.openKey
      if (!ran) tracked.replay(end.changes ?? [])
      if (end.raised) throw withMarksOf(failure, ran ? ran.error : errorIn(end.raised, errors))
      return end.again ? { value: await unrepeated(() => runningStep.run({ step: new Step(journal, path) }, again!)) } : end
    })
  }

  /** No order is recorded inside a step, so a nested agent finds its records by its prompt. */
  #ownLane(): { name: string; number: number } {
    if (this.#lane) return this.#lane
    const { parent, options: { name } } = this
    if (parent) return (this.#lane = { name: `${parent.path}/${counted(parent.runs, `${name} ${this.#prompt}`)}`, number: 1 })
    this.#namesakes.refuseIf(this.#isLate, 'begins while another is under way')
    const number = this.#namesakes.takeLane(this.#prompt, this.#run)
    return (this.#lane = { name: number === 1 || this.#run.inWorkflow ? name : `${name}/run ${number}`, number })
  }

  async #act(step: string, code: (key: string) => Promise<End>, ...options: ActOption[]): Promise<End> {
    this.#namesakes.openSteps++
    try {
      const lane = this.#ownLane()
      const name = `${lane.name}/${step}`
      if (this.#run.replay) return (await actOn(name, (_, key) => code(key), lane.number, ...options)) ?? needsResult(this.#run) // the lanes of a workflow share their names
      return await act(this.#actor ?? (this.#run.actor as unknown as Actor), name, code, ...options)
    } catch (e) {
      if (!(e instanceof PawlError)) throw e
      addAdvice(e)
      throw e.code === 'canceled' ? new Stopped(e.message) : (this.#fault = e)
    } finally {
      this.#namesakes.openSteps--
    }
  }
}
