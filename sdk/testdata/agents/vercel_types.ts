// The settings keep their types on their way through durable.

import { openai } from '@ai-sdk/openai'
import { generateText, streamText, tool, ToolLoopAgent, type ModelMessage } from 'ai'
import { Actor, log } from 'pawl'
import { durable, Stopped } from 'pawl/vercel-ai'
import { z } from 'zod'

const settings = { model: openai('scripted'), tools: { weigh: tool({ inputSchema: z.object({}), execute: () => 17 }) } }

export class Chat extends Actor {
  events = log<string>()
  history: ModelMessage[] = []

  async send(prompt: string): Promise<number | undefined> {
    try {
      await streamText(durable(this, { ...settings, prompt }, { preview: this.events, atMostOnce: ['weigh'] })).text
      await new ToolLoopAgent(durable(this, settings)).generate({ prompt })
      const result = await generateText(durable(this, { ...settings, messages: [{ role: 'user', content: prompt }], toolChoice: 'auto' }))
      return result.staticToolResults[0]?.output
    } catch (e) {
      if (e instanceof Stopped) this.history = e.messages
    }
  }

  misspelt() {
    // @ts-expect-error: the option is plainTools
    return durable(this, settings, { plain_tools: [] })
  }
}
