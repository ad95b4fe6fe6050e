// The patterns of the Vercel AI SDK, by their rows in the guide.

import { once } from 'node:events'
import { openai } from '@ai-sdk/openai'
import { APICallError, defaultSettingsMiddleware, generateText, Output, stepCountIs, streamText, tool, ToolLoopAgent, wrapLanguageModel } from 'ai'
import { act, backoff, current, Failure } from 'pawl'
import { z } from 'zod'
import { actorOf, effect, main, ownAction } from './harness.mjs'

const model = openai.chat('scripted')
const inputSchema = z.object({ order: z.number() })
const FIND = 'find | say It is found.'

function shop(functions = {}, settings = {}) {
  const all = { find: () => effect('find'), refund: () => effect('refund'), ...functions }
  const tools = Object.fromEntries(Object.entries(all).map(([name, execute]) => [name, tool({ inputSchema, execute })]))
  return { model, tools, stopWhen: stepCountIs(6), maxRetries: 0, ...settings }
}

const generate = (durable, prompt, ...rest) => generateText(durable({ ...shop(...rest), prompt }))
const run = (...args) => generate(...args).then(r => [r.text, r.steps.length, r.totalUsage.totalTokens])
const statusOf = work => work.catch(e => [APICallError.isInstance(e), e.statusCode, e.responseBody])
const after = (prompt, result, message) => [{ role: 'user', content: prompt }, ...result.responseMessages, message]

const withOptions = (durable, options) => settings => durable(settings, options)
const fewAttempts = backoff({ attempts: 8, first: '500ms' })

class NoSuchOrder extends Failure {}

function check() {
  throw Object.assign(new NoSuchOrder(effect('check')), { left: 2 })
}

function add({ order }, { context }) {
  context.items.push({ order })
  context.total += order
  return effect('add')
}

function timesOut(durable, begin) {
  async function hang(_, { abortSignal }) {
    begin()
    if (!abortSignal.aborted) await once(abortSignal, 'abort')
    throw abortSignal.reason
  }
  return run(durable, 'hang | say Too late.', { hang }, { timeout: { toolMs: 10 } })
}

class Order {
  constructor(order) { this.order = order }
}

await main({
  'tools, in turn and in parallel': durable => run(durable, 'find | refund refund | say Done.'),
  'a tool that returns an object': durable => run(durable, 'load | say Done.', { load: () => new Order(effect('load')) }),
  'structured output': async durable => (await generate(durable, 'find | say {"order":17}', {}, { output: Output.object({ schema: inputSchema }) })).output,
  'a conversation of several runs': async durable => run(durable, after(FIND, await generate(durable, FIND), { role: 'user', content: 'refund | say Paid.' })),
  'parallel runs': durable => Promise.all([0, 1, 2].map(n => run(durable, `refund | say ${n}`))),
  async 'a streamed run'(durable) {
    let text = ''
    for await (const piece of streamText(durable({ ...shop(), prompt: FIND, onError() {}, onFinish: () => effect('save') })).textStream) text += piece
    return text
  },
  async 'instructions from a function'(durable) {
    const prepareCall = ({ options, ...call }) => ({ ...call, instructions: `Serve ${options.order}.` })
    const agent = new ToolLoopAgent(durable({ ...shop(), callOptionsSchema: inputSchema, prepareCall, onStepFinish: () => effect('step') }))
    return (await agent.generate({ prompt: FIND, options: { order: 17 } })).text
  },
  async 'tools that change the context'(durable) {
    const cart = { items: [], total: 0 }
    return [await run(durable, 'add add | add | say Done.', { add }, { toolsContext: { add: cart } }), cart]
  },
  'tools that depend on the context'(durable) {
    const cart = { items: [], total: 0 }
    return run(durable, 'add | refund | say Done.', { add }, { toolsContext: { add: cart }, prepareStep: () => ({ activeTools: [cart.total ? 'refund' : 'add'] }) })
  },
  "a tool's error goes to the model": durable => run(durable, 'check | say Sorry.', { check }),
  async "catching a tool's error"(durable) {
    const { error } = (await generate(durable, 'check | say Sorry.', { check })).steps[0].content.find(part => part.type === 'tool-error')
    return [error instanceof NoSuchOrder, error.left]
  },
  'invalid arguments of a tool'(durable) {
    const repairToolCall = async ({ toolCall }) => ({ ...toolCall, input: (await generateText({ model, prompt: 'say {"order":1} |' })).text })
    return run(durable, 'find={"order":"x"} | say Found.', {}, { repairToolCall })
  },
  'a tool that times out': durable => timesOut(durable, () => effect('hang', 'no key')),
  'a tool that reads its key and times out': durable => timesOut(durable, () => effect('hang')),
  "catching a model's error": durable => statusOf(run(durable, 'find | fail 400')),
  'a model that stays down': durable => statusOf(run(withOptions(durable, { modelPolicy: fewAttempts }), 'fail 503 |')),
  'a fallback model': durable => run(durable, FIND, {}, { model: openai.chat('broken') }).catch(e => APICallError.isInstance(e) && run(durable, FIND)),
  'a limit on turns': durable => run(durable, 'find |', {}, { stopWhen: stepCountIs(2) }),
  async 'an approval'(durable, owner) {
    const [prompt, settings] = ['refund | say Paid.', { toolApproval: { refund: 'user-approval' } }]
    const paused = await generate(durable, prompt, {}, settings)
    const request = paused.content.find(part => part.type === 'tool-approval-request')
    const approvalId = current() ? await act(...actorOf(owner), 'mail the id', () => request.approvalId) : request.approvalId
    return run(durable, after(prompt, paused, { role: 'tool', content: [{ type: 'tool-approval-response', approvalId, approved: true }] }), {}, settings)
  },
  async 'a tool whose result comes later'(durable) {
    const [prompt, tools] = ['ship | say Done.', { ship: undefined }]
    const paused = await generate(durable, prompt, tools)
    const result = { type: 'tool-result', toolCallId: paused.toolCalls[0].toolCallId, toolName: 'ship', output: { type: 'text', value: 'shipped' } }
    return run(durable, after(prompt, paused, { role: 'tool', content: [result] }), tools)
  },
  'a sub-agent in a tool'(durable) {
    const ask = async () => [effect('before the sub-agent'), await run(durable, 'refund | refund | say Twice.')]
    return run(durable, 'ask | say Done.', { ask })
  },
  'agents as tools, two deep'(durable) {
    const asking = (prompt, tools) => ({ ask: async () => (await new ToolLoopAgent(durable(shop(tools))).generate({ prompt })).text })
    return run(durable, 'ask | say Done.', asking('ask | say Asked.', asking('refund | refund | say Twice.')))
  },
  'a guardrail with a model'(durable) {
    const wrapGenerate = ({ doGenerate }) => generateText({ model, prompt: 'say Fine. |' }).then(doGenerate)
    return run(durable, FIND, {}, { model: wrapLanguageModel({ model, middleware: { wrapGenerate } }) })
  },
  async hooks(durable) {
    const seen = []
    const onFinish = () => generateText({ model, prompt: 'say A title. |' })
    return [await run(durable, FIND, {}, { onStepFinish: step => seen.push(step.text), onToolExecutionEnd: () => effect('audit'), onFinish }), seen]
  },
  'a hook that changes the request'(durable) {
    const cool = wrapLanguageModel({ model, middleware: defaultSettingsMiddleware({ settings: { temperature: 0.25 } }) })
    return run(durable, FIND, {}, { prepareStep: ({ stepNumber }) => (stepNumber ? { model: cool } : undefined) })
  },
  async 'a hook that uses Pawl or a field'(durable, owner) {
    const onFinish = async () => {
      const saved = await ownAction(owner, 'save')
      owner.notes.push(saved)
    }
    const plainTools = actorOf(owner).length ? [] : ['onFinish'] // only a method notices by itself that a hook uses Pawl
    return [await run(withOptions(durable, { plainTools }), FIND, {}, { onStart: () => owner.notes.push('begun'), onFinish }), owner.notes]
  },
  'a model summarizes the history'(durable) {
    const prepareStep = async ({ messages }) => ({ instructions: (await generateText({ model, prompt: `say ${messages.length} so far. |` })).text })
    return run(durable, FIND, {}, { prepareStep })
  },
  async 'a key in a hook around a step or on a stream'(durable) {
    for await (const piece of streamText(durable({ ...shop(), prompt: FIND, onError() {} })).textStream) effect(piece)
  },
  'a sub-agent that Pawl cannot record': durable => run(durable, 'ask | say Done.', { ask: () => run(settings => settings, 'refund | say Paid.') }),
}, process.argv[2])
