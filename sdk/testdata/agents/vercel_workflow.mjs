// An agent in the loop of a workflow: waking repeats no call of the model or of a tool.

import assert from 'node:assert/strict'
import { generateText, stepCountIs, tool } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import { act, sleep, workflow } from 'pawl'
import { explore } from 'pawl/testing'
import { durable, toolKey } from 'pawl/vercel-ai'
import { z } from 'zod'

const keys = []
const reply = (content, unified) => ({ content: [content], finishReason: { unified }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [] })
const model = new MockLanguageModelV3({
  doGenerate: async ({ prompt }) =>
    prompt.length > 1 ? reply({ type: 'text', text: 'done' }, 'stop') : reply({ type: 'tool-call', toolCallId: 'c', toolName: 'look', input: '{}' }, 'tool-calls'),
})
const tools = { look: tool({ inputSchema: z.object({}), execute: () => keys.push(toolKey()) }) }

const weekly = workflow('weekly', async () => {
  const texts = []
  while (texts.length < 2) {
    texts.push((await generateText(durable({ model, tools, prompt: 'Report', stopWhen: stepCountIs(5) }))).text)
    await sleep('week', '7d')
  }
  return texts
})

await explore([weekly], async () => assert.deepEqual(await weekly.ref('a')(), ['done', 'done']), { failures: 0 })
assert.deepEqual([model.doGenerateCalls.length, keys.length, new Set(keys).size], [4, 2, 2])

// With a death at each point, a sub-agent's tool and the action of a callback keep their keys.
const report = async (settings, options) => (await generateText(durable({ model, tools, prompt: 'Report', stopWhen: stepCountIs(5), ...settings }, options))).text
const look = tool({ inputSchema: z.object({}), execute: () => Promise.all([report(), report({ prompt: 'Check' })]) })
const nested = workflow('nested', () => report({ tools: { look }, onFinish: () => act('save', key => keys.push(key)) }, { plainTools: ['onFinish'] }))
const scenario = async () => {
  keys.length = 0
  assert.equal(await nested.ref('a')(), 'done')
  assert.equal(new Set(keys).size, 3)
}
await explore([nested], scenario, { failures: 1 })

// A redo repeats the calls of the model without a question. Only the tools are unknown.
const planned = async () => {
  await weekly.ref('a')()
  const { steps } = await weekly.planRedo('a', 'agent/model 1')
  const fatesOf = word => new Set(steps.filter(step => step.name.includes(word)).map(step => step.fate))
  assert.deepEqual([fatesOf('model'), fatesOf('tool')], [new Set(['repeat']), new Set(['asks'])])
}
await explore([weekly], planned, { failures: 0 })

// A later version of the SDK may add members to an answer that are not data.
const later = new MockLanguageModelV3({ doGenerate: async () => ({ ...reply({ type: 'text', text: 'done' }, 'stop'), cache: new WeakMap(), close() {} }) })
const brief = workflow('brief', () => report({ model: later }))
await explore([brief], async () => assert.equal(await brief.ref('a')(), 'done'), { failures: 0 })
