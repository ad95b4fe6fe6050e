// A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md.

import { openai } from '@ai-sdk/openai'
import { tool, ToolLoopAgent } from 'ai'
import { Actor, append, close, follow, offer, preview, receive, serve, start, workflow } from 'pawl'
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
  static readOnly = ['load']
  history = []

  load() { return this.history }
  save(history) { this.history = history }
}

// Its runs have the id of their chat, so a chat has one turn at a time.
const turn = workflow('turn', async (prompt, id) => {
  let messages = [...(await Chat.ref(id).load()), { role: 'user', content: prompt }]
  const end = (text) => Chat.ref(id).save(messages).then(() => text)
  try {
    while (true) {
      const result = await new ToolLoopAgent(durable(settings, { preview })).generate({ messages })
      const requests = result.content.filter((part) => part.type === 'tool-approval-request')
      messages = [...messages, ...result.responseMessages]
      if (requests.length === 0) return end(result.text)
      append(`approve ${requests.map((request) => request.toolCall.toolName).join(', ')}?`)
      const approved = await receive('approval', { example: true, within: '24h' })
      messages.push({ role: 'tool', content: requests.map(({ approvalId }) => ({ type: 'tool-approval-response', approvalId, approved })) })
    }
  } catch (e) {
    if (!(e instanceof Stopped)) throw e
    messages = e.messages
    return end(e.text)
  }
})

await serve(Chat, turn)
const run = await start(turn.ref('ann'), 'My order 17 is broken.', { newRun: 'first prompt' })
for await (const { kind, value } of follow(turn.ref('ann'))) {
  if (kind !== 'entry') continue
  console.log(value)
  await offer(turn.ref('ann'), 'approval', true)
}
console.log(await run.result())
await close()
