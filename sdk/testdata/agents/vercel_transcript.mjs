// An answer of 5 MB and a photo of 6 MB are recorded like any others: a replay pays for neither again.

import assert from 'node:assert/strict'
import { generateText, stepCountIs, tool } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import { sleep, workflow } from 'pawl'
import { explore } from 'pawl/testing'
import { durable } from 'pawl/vercel-ai'
import { z } from 'zod'

const [transcript, photo] = ['word '.repeat(1_000_000), Buffer.alloc(6_000_000, 'photo')]
const reply = (content, unified) => ({ content: [content], finishReason: { unified }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [] })
const model = new MockLanguageModelV3({
  doGenerate: async ({ prompt }) =>
    prompt.length > 1 ? reply({ type: 'text', text: transcript }, 'stop') : reply({ type: 'tool-call', toolCallId: 'c', toolName: 'look', input: '{}' }, 'tool-calls'),
})
let looks = 0
const tools = { look: tool({ inputSchema: z.object({}), execute: () => (looks++, photo.toString('base64')) }) }

const transcribe = workflow('transcribe', async () => {
  const { text } = await generateText(durable({ model, tools, prompt: 'Describe', stopWhen: stepCountIs(5) }))
  await sleep('review', '7d')
  return text
})

await explore([transcribe], async () => assert.ok((await transcribe.ref('a')()) === transcript), { failures: 0 })
assert.deepEqual([model.doGenerateCalls.length, looks], [2, 1])
