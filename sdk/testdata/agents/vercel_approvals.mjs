// The loop with an approval of docs/guides/agents.md, over releases: node vercel_approvals.mjs.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { tool, ToolLoopAgent } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'
import { durable, toolKey } from 'pawl/vercel-ai'
import { z } from 'zod'

process.env.PAWL_SUSPEND_AFTER = '0'

const refunds = new Map()
const reply = (content, unified) => ({ content: [content], finishReason: { unified }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [] })

/** The model refunds 120. If that call has failed, it refunds 1,200. */
const model = new MockLanguageModelV3({
  async doGenerate({ prompt, tools }) {
    if (JSON.stringify(prompt).includes('refunded')) return reply({ type: 'text', text: 'done' }, 'stop')
    const input = JSON.stringify({ amount: prompt.some(({ role }) => role === 'tool') ? 1200 : 120 })
    return reply({ type: 'tool-call', toolCallId: `c${prompt.length}`, toolName: tools[0].name, input }, 'tool-calls')
  },
})

const refund = tool({ inputSchema: z.object({ amount: z.number() }), execute: ({ amount }) => (refunds.set(toolKey(), amount), 'refunded') })

const supportWith = (name, more = {}) => pawl.workflow('support', async () => {
  const settings = { model, tools: { [name]: refund }, toolApproval: { [name]: 'user-approval' }, ...more }
  const messages = [{ role: 'user', content: 'My order is broken.' }]
  while (true) {
    const result = await new ToolLoopAgent(durable(settings)).generate({ messages })
    const requests = result.content.filter(part => part.type === 'tool-approval-request')
    if (requests.length === 0) return result.text
    const approved = await pawl.receive('approval', { example: true, within: '24h' })
    messages.push(...result.responseMessages, { role: 'tool', content: requests.map(({ approvalId }) => ({ type: 'tool-approval-response', approvalId, approved })) })
  }
})

let dir
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'pawl-'))
  model.doGenerateCalls.length = 0
  refunds.clear()
})
afterEach(() => pawl.close().then(() => rmSync(dir, { recursive: true })))

async function deploy(version, support) {
  await pawl.close()
  pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: () => {} })
  await pawl.serve(support)
  return support
}

async function reaches(support, ...statuses) {
  for (let tries = 0; ; tries++, await pause(10)) {
    const [run] = await support.runs()
    if (statuses.includes(run.status) || tries === 6000) return run
  }
}

/** Lets a run of v1 wait, approves it under another release, and returns the run when it has stopped. */
async function approvedUnder(release) {
  const support = await deploy('v1', supportWith('refund'))
  await pawl.start(support.ref('ann'))
  await reaches(support, 'waiting')
  await deploy('v2', release)
  await pawl.offer(support.ref('ann'), 'approval', true)
  return reaches(support, 'parked', 'done', 'failed')
}

test('a renamed tool differs before any effect, and the old release goes on', async () => {
  const { status, why } = await approvedUnder(supportWith('pay_back'))
  assert.deepEqual([status, [...refunds.values()], model.doGenerateCalls.length], ['parked', [], 1])
  assert.match(why, /nondeterministic replay/)
  await reaches(await deploy('v1', supportWith('refund')), 'done')
  assert.deepEqual([...refunds.values()], [120])
})

test('changed instructions go on', async () => {
  const { status, why } = await approvedUnder(supportWith('refund', { instructions: 'Be brief.' }))
  assert.deepEqual([status, [...refunds.values()]], ['done', [120]], why)
})

test('unchanged code never differs', async () => {
  const support = supportWith('refund', { onStepFinish: () => performance.now() })
  await explore([support], async () => {
    refunds.clear()
    const run = await pawl.start(support.ref('ann'))
    await advance('1h')
    await pawl.offer(support.ref('ann'), 'approval', true)
    assert.deepEqual([await run.result(), [...refunds.values()]], ['done', [120]])
  }, { failures: 1 })
})
