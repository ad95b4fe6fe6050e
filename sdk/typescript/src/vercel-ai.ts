// The entry point `pawl/vercel-ai`, which makes an agent of the Vercel AI SDK durable.

import { AgentActions, Stopped, type DurableOptions } from './agents/actions.js'
import { durableModel, type Model } from './agents/vercel-model.js'
import { Actor } from './calls/actor.js'
import { inherits } from './wire/errors.js'

export { Stopped, toolKey, type DurableOptions } from './agents/actions.js'

interface Tool {
  execute?(input: unknown, call: { toolCallId: string; abortSignal?: AbortSignal }): unknown
}

type PrepareStep = (step: { model: Model; messages: unknown[] }) => Promise<{ model?: Model | string } | undefined>

/** The members of the SDK's settings that the adapter changes. */
interface Settings {
  tools?: Record<string, Tool>
  maxRetries?: number
  prepareStep?: PrepareStep
  experimental_prepareStep?: PrepareStep
  prepareCall?: (call: Settings) => Promise<Settings | undefined>
}

/**
 * Returns settings with which each model call and each tool is an action of the actor's running method:
 * `generateText(durable(this, { model, tools, prompt }))`. They are also for `streamText` and `new ToolLoopAgent`.
 *
 * Call it in the method. After a cancel the next model call throws `Stopped`.
 */
export function durable<S extends { model: unknown }>(actor: Actor, settings: S, options?: DurableOptions): S
/** Makes the model calls and the tools actions of the running workflow: `generateText(durable({ model, tools, prompt }))`. */
export function durable<S extends { model: unknown }>(settings: S, options?: DurableOptions): S
export function durable(...args: unknown[]): unknown {
  const [actor, settings, options = {}] = (args[0] instanceof Actor ? args : [undefined, ...args]) as [Actor | undefined, Settings & { model: unknown }, DurableOptions?]
  const actions = new AgentActions(actor, options)
  if (!settings?.model) throw new TypeError('durable needs the settings of generateText or of a ToolLoopAgent, with their model: write durable(this, { model, tools })')
  return withActions(settings, actions)
}

function withActions(settings: Settings, actions: AgentActions): Settings {
  const { tools, prepareCall, prepareStep = settings.experimental_prepareStep } = settings
  if (prepareCall) return { ...settings, prepareCall: async call => withActions({ ...((await prepareCall(call)) ?? call), prepareCall: undefined }, actions) }
  return {
    ...settings,
    maxRetries: 0, // Pawl tries again, and counts the tries over restarts
    tools: tools && Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, durableTool(name, tool, actions)])),
    // The model is wrapped here, where the SDK has resolved its name and the application may choose another one.
    async prepareStep(step) {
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
    execute: (input, call) => actions.callTool(name, call.toolCallId, call.abortSignal, abortSignal => finalResult(tool.execute!(input, { ...call, abortSignal }))),
  }
}

/** A tool that is a generator yields preliminary results, and then its final one. */
async function finalResult(result: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(result))) return result
  let last: unknown
  for await (const value of result as AsyncIterable<unknown>) last = value
  return last
}
