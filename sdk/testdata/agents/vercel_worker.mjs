import { act, Actor, append, ask, backoff, defer, Failure, limit, log, once, preview, serve, signal as actionSignal, tail, workflow } from 'pawl'
import { durable, Stopped, toolKey } from 'pawl/vercel-ai'
import { z } from 'zod'

const alias = process.argv[2] ?? '' // of another version in package.json
const { openai } = await import(`@ai-sdk/openai${alias}`)
const { generateText, stepCountIs, streamText, tool, ToolLoopAgent } = await import(`ai${alias}`)

const quick = backoff({ attempts: 4, first: '10ms' })
const impatient = backoff({ attempts: 1, timeout: '200ms' })
const inputSchema = z.object({ order: z.number() })

async function request(name, signal, key = toolKey()) {
  const response = await fetch(process.env.SHOP, { method: 'POST', body: JSON.stringify({ tool: name, key }), signal })
  const result = await response.json()
  if (result === 'fail') throw new Failure('there is no such order')
  return result
}

class Counter extends Actor {
  total = 0
  add() { return ++this.total }
}

class Weight {
  grams = 2 ** 70
  volume = NaN
  at = new Date(0)
}

const tools = {
  find_order: tool({ inputSchema, execute: (_, call) => request('find_order', call.abortSignal) }),
  track_parcel: tool({
    inputSchema,
    async *execute(_, call) {
      yield 'asking the carrier'
      yield await request('track_parcel', call.abortSignal)
    },
  }),
  refund: tool({ inputSchema, needsApproval: true, execute: (_, call) => request('refund', call.abortSignal) }),
  count: tool({ inputSchema, execute: async () => `counted ${await once('count', Counter.ref('all').add)}` }),
  weigh: tool({ inputSchema, execute: () => new Weight() }),
  transfer_to_clerk: tool({ inputSchema, execute: () => 'transferred' }),
  ask_expert: tool({ inputSchema, execute: async () => (await generateText(durable({ model: openai('scripted'), tools, stopWhen: stepCountIs(5), prompt: 'Well?' }))).text }),
}

const toolsOf = chat => ({ ...tools, wait: tool({ inputSchema, execute: () => act(chat, 'wait', key => request('wait', actionSignal(), key)) }) })

async function streamed(settings) {
  const result = streamText({ ...settings, onError() {} })
  for await (const part of result.fullStream) if (part.type === 'error') throw part.error
  return { text: await result.text, content: await result.content, response: await result.response, responseMessages: await result.responseMessages }
}

class Chat extends Actor {
  events = log()
  history = []
  pending = []

  send(prompt) {
    defer(this.ended)
    return this.#run({ role: 'user', content: prompt })
  }

  async decide() {
    const approved = await ask('approval').then(question => question.wait()).catch(() => false)
    return this.#run({ role: 'tool', content: this.pending.map(approvalId => ({ type: 'tool-approval-response', approvalId, approved })) })
  }

  ended() { this.events.append('end') }

  async #run(message) {
    const messages = [...this.history, message]
    const agent = {
      model: this.id.includes('responses') ? openai.responses('scripted') : openai.chat('scripted'),
      tools: toolsOf(this),
      stopWhen: stepCountIs(10),
      prepareStep: ({ steps }) => (steps[0]?.toolCalls[0].toolName === 'transfer_to_clerk' ? { model: openai.chat('clerk') } : undefined),
    }
    const options = {
      preview: this.id.includes('whole') ? undefined : this.events,
      plainTools: ['count', 'wait'],
      modelPolicy: this.id.includes('impatient') ? impatient : quick,
      toolPolicy: quick,
      limits: [limit('model', { atOnce: 1 })],
    }
    if (this.id.includes('twice')) await generateText(durable(this, { ...agent, messages }))
    if (this.id.includes('late')) {
      const run = prompt => generateText(durable(this, { ...agent, prompt }))
      await Promise.all([run(messages), run('One?').then(() => run('Two?'))])
    }
    let result
    try {
      if (this.id.includes('streamed')) result = await streamed(durable(this, { ...agent, messages }, options))
      else if (this.id.includes('whole')) result = await new ToolLoopAgent(durable(this, { ...agent, prepareCall: call => ({ ...call, tools: agent.tools }) }, options)).generate({ messages })
      else result = await generateText(durable(this, { ...agent, messages }, options))
    } catch (e) {
      if (!(e instanceof Stopped) || this.id.includes('uncaught')) throw e
      this.history = e.messages
      return 'stopped'
    }
    this.history = [...messages, ...(result.responseMessages ?? result.response.messages)] // in version 7, and in 6
    this.pending = result.content.filter(part => part.type === 'tool-approval-request').map(part => part.approvalId)
    if (this.pending.length === 0) return result.text
    this.events.append('approval')
    return tail(this.decide)
  }
}

const spoken = workflow('spoken', async prompt => {
  append((await generateText(durable({ model: openai.chat('scripted'), prompt }, { preview }))).text)
})

await serve(Chat, Counter, spoken)
console.log('ready')
