// Each run of an agent gets its own answers, whatever the order of the runs in a replay.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { generateText, jsonSchema, ToolLoopAgent } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import * as pawl from 'pawl'
import { durable } from 'pawl/vercel-ai'
import { Link } from './node_modules/pawl/dist/calls/link.js'

process.env.PAWL_SUSPEND_AFTER = '0'
const data = mkdtempSync(join(tmpdir(), 'pawl-'))
pawl.connect({ engine: `local:${data}?durability=process` })
after(() => pawl.close().then(() => rmSync(data, { recursive: true })))

let onEnd = () => {}
pawl.around(({ kind }, next) => (kind === 'method' ? next().finally(() => onEnd()) : next()))

/** The model repeats its instructions and its prompt. */
const model = new MockLanguageModelV3({
  doGenerate: async ({ prompt }) => ({
    content: [{ type: 'text', text: prompt.map(({ content }) => content[0].text ?? content).join(' ') }],
    finishReason: { unified: 'stop' }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [],
  }),
})

let workflows = 0

/** Runs the code until its run is on disk. Returns the workflow for other code, and a function that continues the run with other code. */
async function suspended(first) {
  const name = `flow${++workflows}`
  const release = code => pawl.workflow(name, () => code().then(async result => (await pawl.receive('go'), result)))
  let present = first
  const flow = release(() => present())
  model.doGenerateCalls.length = 0
  await pawl.serve(flow)
  const ended = new Promise(resolve => (onEnd = resolve))
  const run = await pawl.start(flow.ref('a'))
  await ended
  const wake = async next => {
    present = next
    await pawl.offer(flow.ref('a'), 'go', 0)
    return [await run.result(), model.doGenerateCalls.length]
  }
  return { release, wake }
}

const ask = async (instructions, prompt) => (await generateText(durable({ model, instructions, prompt }))).text

const styles = {
  'one result of durable for each run': prompts => () => Promise.all(prompts.map(prompt => ask('read', prompt))),
  'the prompt beside the settings': prompts => () => Promise.all(prompts.map(async prompt => (await generateText({ ...durable({ model, instructions: 'read' }), prompt })).text)),
  'one agent for all runs': prompts => () => {
    const agent = new ToolLoopAgent(durable({ model, instructions: 'read' }))
    return Promise.all(prompts.map(async prompt => (await agent.generate({ prompt })).text))
  },
}
const reading = styles['one result of durable for each run']

for (const [style, code] of Object.entries(styles)) {
  test(`runs begin in another order: ${style}`, async () => {
    const { wake } = await suspended(code(['a', 'b', 'c']))
    assert.deepEqual(await wake(code(['c', 'a', 'b'])), [['read c', 'read a', 'read b'], 3])
  })

  test(`runs that were stored without agent_run go on: ${style}`, async t => {
    const { value } = Link.prototype
    const { mock } = t.mock.method(Link.prototype, 'value', async function (m, ...rest) { return m.op === 'agent_run' ? {} : value.call(this, m, ...rest) })
    const { wake } = await suspended(code(['a', 'b']))
    mock.restore()
    const prompts = code === reading ? ['b', 'a'] : ['a', 'b'] // only then does the record show the prompts
    assert.deepEqual(await wake(code(prompts)), [prompts.map(prompt => `read ${prompt}`), 2])
  })
}

test('two agents with one prompt are swapped', async () => {
  const { wake } = await suspended(async () => [await ask('write', 'a'), await ask('object', 'a')])
  assert.deepEqual(await wake(async () => [await ask('object', 'a'), await ask('write', 'a')]), [['object a', 'write a'], 2])
})

test('the only run keeps its record under another prompt', async () => {
  const { wake } = await suspended(reading(['a']))
  assert.deepEqual(await wake(reading(['a, please'])), [['read a'], 1])
})

test('changed prompts of several runs fail the check', async () => {
  const { release } = await suspended(reading(['a', 'b']))
  assert.match((await pawl.rehearse([release(reading(['b, please', 'a, please']))])).misfits.join(), /another run could own/)
})

test('an added run parks its workflow, and does not call the model', async () => {
  const { release, wake } = await suspended(reading(['b']))
  assert.match((await pawl.rehearse([release(reading(['a', 'b']))])).summary, /would park at "go": the code has a new step before it/)
  await assert.rejects(wake(reading(['a', 'b'])), { code: 'parked' })
  assert.equal(model.doGenerateCalls.length, 1)
})

test('a continuation after an approval belongs to its run under other instructions', async () => {
  let refunds = 0
  const call = { type: 'tool-call', toolCallId: 'c1', toolName: 'refund', input: '{}' }
  const refunding = new MockLanguageModelV3({
    doGenerate: async ({ prompt }) => ({
      content: [prompt.at(-1).role === 'tool' ? { type: 'text', text: 'done' } : call],
      finishReason: { unified: 'stop' }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [],
    }),
  })
  const tools = { refund: { inputSchema: jsonSchema({ type: 'object' }), execute: () => ++refunds } }
  const support = instructions => async () => {
    const messages = [{ role: 'user', content: 'broken' }]
    for (let round = 0; ; round++) {
      const settings = { model: refunding, instructions, tools, toolApproval: { refund: 'user-approval' }, runtimeContext: { round } }
      const result = await new ToolLoopAgent(durable(settings)).generate({ messages })
      const request = result.content.find(part => part.type === 'tool-approval-request')
      if (!request) return result.text
      messages.push(...result.responseMessages, { role: 'tool', content: [{ type: 'tool-approval-response', approvalId: request.approvalId, approved: true }] })
    }
  }
  const { release, wake } = await suspended(support('kind'))
  assert.deepEqual((await pawl.rehearse([release(support('brief'))])).misfits, [])
  assert.deepEqual([(await wake(support('brief')))[0], refunds, refunding.doGenerateCalls.length], ['done', 1, 2])
})
