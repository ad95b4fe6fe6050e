// A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md.

import { openai } from '@ai-sdk/openai'
import { tool, ToolLoopAgent } from 'ai'
import { Actor, answer, ask, close, defer, Failure, follow, log, onAnswer, serve, start } from 'pawl'
import { durable, Stopped, toolKey } from 'pawl/vercel-ai'
import { z } from 'zod'

const refund = tool({
  inputSchema: z.object({ order: z.number() }),
  execute({ order }) {
    console.log(`refunding order ${order} with the key ${toolKey()}`)
    return 'refunded'
  },
})
const settings = { model: openai('gpt-5'), tools: { refund }, toolApproval: { refund: 'user-approval' } }

class Chat extends Actor {
  events = log()
  history = []
  paused = null // the messages, and the ids of the requests for approval

  send(prompt) {
    if (this.paused) throw new Failure('the last turn still waits for an approval')
    return this.#run([...this.history, { role: 'user', content: prompt }])
  }
  decided({ value }) {
    const content = this.paused.ids.map((approvalId) => ({ type: 'tool-approval-response', approvalId, approved: value === true }))
    return this.#run([...this.paused.messages, { role: 'tool', content }])
  }
  ended() { this.paused = null }

  async #run(messages) {
    const agent = new ToolLoopAgent(durable(this, settings, { preview: this.events }))
    let result
    try {
      result = await agent.generate({ messages })
    } catch (e) {
      if (!(e instanceof Stopped)) throw e
      this.history = e.messages
      return e.text
    }
    const all = [...messages, ...result.responseMessages]
    const requests = result.content.filter((part) => part.type === 'tool-approval-request')
    if (requests.length > 0) {
      defer(this.ended)
      this.paused = { messages: all, ids: requests.map((request) => request.approvalId) }
      this.events.append(`approve ${requests.map((request) => request.toolCall.toolName).join(', ')}?`)
      return onAnswer(await ask('approval', undefined, { example: true, within: '24h' }), this.decided)
    }
    this.history = all
    return result.text
  }
}

await serve(Chat)
const chat = Chat.ref('ann')
const turn = await start(chat.send, 'My order 17 is broken.')
for await (const { kind, value } of follow(chat.events)) {
  if (kind !== 'entry') continue
  console.log(value)
  break
}
await answer(chat, 'approval', true)
console.log(await turn.result())
await close()
