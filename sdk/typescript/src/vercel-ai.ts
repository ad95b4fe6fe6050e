// The entry point `pawl/vercel-ai`, which makes an agent of the Vercel AI SDK durable.

import { AgentActions, Stopped, type DurableOptions } from './agents/actions.js'
import type { Identity } from './agents/identity.js'
import { runningStep } from './agents/steps.js'
import { durableModel, type Model } from './agents/vercel-model.js'
import { warnIfUntested } from './agents/versions.js'
import { Actor } from './calls/actor.js'
import { misuse } from './running/misuse.js'
import { inherits } from './wire/errors.js'

export { Stopped, type DurableOptions } from './agents/actions.js'
export { toolKey } from './agents/steps.js'

warnIfUntested()

/** The argument of a callback, or the second one of a tool. */
interface Event {
  toolCall?: { toolCallId: string }
  context?: unknown
  runtimeContext?: unknown
  experimental_context?: unknown // in version 6 of the SDK
  prompt?: unknown
  messages?: unknown
}

interface Tool {
  execute?(input: unknown, call: Event & { toolCallId: string; abortSignal?: AbortSignal }): unknown
}

type PrepareStep = (step: { model: Model; messages: unknown[] }) => Promise<{ model?: Model | string } | undefined>

/** The fields of the SDK's settings that the adapter reads or changes. */
interface Settings extends Event {
  id?: string
  model?: unknown
  instructions?: unknown
  system?: unknown
  tools?: Record<string, Tool>
  maxRetries?: number
  _internal?: object
  prepareStep?: PrepareStep
  experimental_prepareStep?: PrepareStep
  prepareCall?: (call: Settings) => Promise<Settings | undefined>
}

/**
 * Makes an agent of the Vercel AI SDK survive crashes: `generateText(durable(this, { model, tools, prompt }))`. Each model call, tool and
 * callback becomes a recorded action of the running method, so a retry of the method does not repeat those that completed.
 *
 * Call it inside the method, and pass the result to `generateText`, `streamText` or `new ToolLoopAgent`. After a cancellation, the next
 * model call throws `Stopped`.
 */
export function durable<S extends { model: unknown }>(actor: Actor, settings: S, options?: DurableOptions): S
/**
 * Makes an agent of the Vercel AI SDK survive crashes, in a workflow or as a sub-agent in a tool:
 * `generateText(durable({ model, tools, prompt }))`. Each model call, tool and callback becomes a recorded step. In a method of an actor,
 * pass `this` first.
 */
export function durable<S extends { model: unknown }>(settings: S, options?: DurableOptions): S
export function durable(...args: unknown[]): unknown {
  const [actor, settings, options = {}] = (args[0] instanceof Actor ? args : [undefined, ...args]) as [Actor | undefined, Settings & { model: unknown }, DurableOptions?]
  const actions = new AgentActions(actor, options)
  if (!settings?.model) throw new TypeError('durable needs the settings of generateText or of a ToolLoopAgent, with their model: write durable(this, { model, tools })')
  watchSubAgents()
  return withActions(withCallbacks(settings, actions), actions)
}

/** Marks the tools that run inside a step. `durable` takes the mark off its own, so that toolKey can report the others. */
const subAgentWatch = {
  executeTool({ execute }: { execute: () => unknown }): unknown {
    const running = runningStep.getStore()
    return running ? runningStep.run({ ...running, stray: {} }, execute) : execute()
  },
}

/** Does what `registerTelemetry` of the SDK does. */
function watchSubAgents(): void {
  const integrations = ((globalThis as { AI_SDK_TELEMETRY_INTEGRATIONS?: object[] }).AI_SDK_TELEMETRY_INTEGRATIONS ??= [])
  if (!integrations.includes(subAgentWatch)) integrations.push(subAgentWatch)
}

/** The callbacks that are steps. The others read a stream or report an error. */
const callbacks = /^(experimental_)?(on\w*(Start|End|Finish)|prepareStep|repairToolCall)$/

const contextOf = (event: Event): unknown => event.context ?? event.runtimeContext ?? event.experimental_context

const recordedCallbacks = new WeakSet<object>()

function withCallbacks(settings: Settings, actions: AgentActions): Settings {
  const entries = Object.entries(settings).map(([name, callback]: [string, unknown]) => {
    if (typeof callback !== 'function' || !callbacks.test(name) || recordedCallbacks.has(callback)) return [name, callback]
    const call = /(prepareStep|repairToolCall)$/.test(name) ? callback : async (event: Event) => void (await callback(event))
    const step = (event: Event) => {
      actions.latest.notePrompt(event.prompt ?? event.messages)
      return actions.latest.callBack(name, event.toolCall?.toolCallId, contextOf(event), () => call(event))
    }
    recordedCallbacks.add(step)
    return [name, step]
  })
  return Object.fromEntries(entries)
}

/** Refuses a name in atMostOnce that no tool has, since the real tool would be retried. */
function checkToolNames({ options }: AgentActions, tools: Settings['tools']): void {
  const unknown = options.atMostOnce.find(name => !Object.hasOwn(tools ?? {}, name))
  if (unknown !== undefined) throw misuse('bad_method', `atMostOnce names the tool ${unknown}, which the agent does not have: correct the name, or remove it`)
}

/** `declared` has the tools before prepareCall, which may leave some out. */
function withActions(settings: Settings, actions: AgentActions, declared?: Settings['tools']): Settings {
  const { prepareCall, tools } = settings
  if (prepareCall) return { ...settings, prepareCall: async call => withActions(withCallbacks({ ...((await prepareCall(call)) ?? call), prepareCall: undefined }, actions), actions, tools) }
  checkToolNames(actions, { ...declared, ...tools })
  const parts = durableParts(settings, actions.begin(identityOf(settings)))
  return {
    ...settings,
    ...parts,
    ...(!actions.parent && { maxRetries: 0 }), // Pawl tries again, and counts the attempts over restarts
    // A ToolLoopAgent calls it for each run. The application may have replaced one of the parts.
    async prepareCall(call) {
      const own = Object.entries(durableParts(settings, actions.begin(identityOf(call)))) as [keyof Settings, unknown][]
      return { ...call, ...Object.fromEntries(own.filter(([name]) => call[name] === parts[name])) }
    },
  }
}

function identityOf(settings: Settings): Identity {
  const { id, model, instructions, system, tools = {}, prompt, messages } = settings
  return { agent: [id, (model as Partial<Model> | undefined)?.modelId ?? model, instructions ?? system, Object.keys(tools), contextOf(settings)], prompt: prompt ?? messages }
}

/** Returns the settings that make steps of the model calls and the tools of one run. */
function durableParts({ tools, _internal, experimental_prepareStep, prepareStep = experimental_prepareStep }: Settings, actions: AgentActions): Settings {
  return {
    _internal: { generateId: () => actions.nextId(), ..._internal }, // for the ids of approvals
    tools: tools && Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, durableTool(name, tool, actions)])),
    // The model is wrapped here, where the SDK has resolved its name and the application may choose another one.
    async prepareStep(step) {
      actions.notePrompt(step.messages)
      const prepared = await prepareStep?.(step)
      const model = prepared?.model ?? step.model
      if (typeof model === 'string' || model.specificationVersion !== step.model.specificationVersion) {
        throw new TypeError(`prepareStep of a durable agent must return a model of the specification ${step.model.specificationVersion}: for a name, write gateway(name)`)
      }
      const addHistory = (e: unknown): never => {
        const stop = e as Stopped
        if (inherits(e, Stopped)) stop.messages = stop.text ? [...step.messages, { role: 'assistant', content: stop.text }] : [...step.messages]
        throw e
      }
      return { ...prepared, model: durableModel(model, actions, addHistory) }
    },
  }
}

function durableTool(name: string, tool: Tool, actions: AgentActions): Tool {
  if (!tool.execute || actions.options.plainTools.includes(name)) return tool
  return {
    ...tool,
    execute: (input, call) => actions.callTool(name, call.toolCallId, input, call.abortSignal, contextOf(call), (own, takeSignal) => finalResult(tool.execute!(own, withSignal(call, takeSignal)))),
  }
}

/** The getter shows whether a tool takes its signal. */
function withSignal<C>(call: C, takeSignal: () => AbortSignal): C {
  return {
    ...call,
    get abortSignal(): AbortSignal {
      return takeSignal()
    },
    set abortSignal(other: AbortSignal) {
      takeSignal = () => other
    },
  }
}

/** A tool that is a generator yields preliminary results, and then its final one. */
async function finalResult(result: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(result))) return result
  let last: unknown
  for await (const value of result as AsyncIterable<unknown>) last = value
  return last
}
