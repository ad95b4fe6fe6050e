// The tries of models and tools.

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { APICallError, generateText, jsonSchema, stepCountIs, streamText, ToolLoopAgent } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import * as pawl from 'pawl'
import { explore } from 'pawl/testing'
import { durable } from 'pawl/vercel-ai'

pawl.defaultPolicy(pawl.backoff({ timeout: '1m' }))

let dir, sent, lines
beforeEach(() => ([dir, sent, lines] = [mkdtempSync(join(tmpdir(), 'pawl-')), [], []]))
afterEach(() => pawl.close(0).then(() => rmSync(dir, { recursive: true })))

const answering = (statusCode, responseHeaders) => new APICallError({ message: `status ${statusCode}`, url: '', statusCode, responseHeaders })

/** Returns a model that calls its tool until that has a result. `check` gets the result so far, and may throw. */
const modelNamed = (modelId, check = () => {}) => new MockLanguageModelV3({
  modelId,
  async doGenerate({ prompt, tools }) {
    const { output } = prompt.at(-1).content[0]
    check(output)
    const call = { type: 'tool-call', toolCallId: `c${prompt.length}`, toolName: 'post', input: '{"cents":1000}' }
    const content = [!tools?.length || output?.type === 'text' ? { type: 'text', text: output?.value ?? 'fine' } : call]
    return { content, finishReason: { unified: 'stop' }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [] }
  },
})

const agent = (execute, options, model = modelNamed('new')) => async () => {
  const settings = { model, tools: { post: { inputSchema: jsonSchema({ type: 'object' }), execute } }, prompt: 'Post', stopWhen: stepCountIs(3) }
  return (await generateText(durable(settings, { toolPolicy: pawl.backoff({ first: '1ms' }), ...options }))).text
}

async function deploy(version, code) {
  await pawl.close(0)
  pawl.connect({ engine: `local:${dir}?durability=process`, version, logger: (_, line) => lines.push(line) })
  const flow = pawl.workflow('flow', code)
  await pawl.serve(flow)
  await pawl.start(flow.ref('a'))
  return flow
}

async function reaches(flow, want) {
  for (let polls = 0; ; polls++, await pause(10)) {
    const [{ status, why }] = await flow.runs()
    if ([want, 'done', 'failed'].includes(status) || polls === 3000) return assert.equal(status, want, `${status}: ${why}`)
  }
}

/** Returns a tool that takes a fee off its input, and time. Its first tries throw the errors. */
const posting = (...errors) => async input => {
  sent.push((input.cents -= 30))
  await pause(30)
  if (errors.length > 0) throw errors.shift()
  return 'posted'
}

const onceOnly = { atMostOnce: ['post'] }

test('each try of a tool gets its own input', async () => {
  await reaches(await deploy('v1', agent(posting(new Error('503'), new Error('503')))), 'done')
  assert.deepEqual(sent, [970, 970, 970])
})

const tooShort = { toolPolicy: pawl.backoff({ first: '1ms', timeout: '5ms', attempts: 2 }) }

test('the late value of a tool counts', async () => {
  await reaches(await deploy('v1', agent(posting(), tooShort)), 'done')
  assert.deepEqual(sent, [970])
})

test('unless the tool has taken its signal', async () => {
  const tool = (_, { abortSignal }) => (sent.push(0) > 1 ? 'whole' : pause(60_000, 0, { signal: abortSignal }).catch(() => 'half'))
  assert.equal(await (await deploy('v1', agent(tool, tooShort))).ref('a')(), 'whole')
})

for (const [name, error] of Object.entries({ 'a lost answer': new Error('reset'), 'an error of the framework': answering(400) })) {
  test(`a tool that is at most once is repeated after notDone, and parks its run after ${name}`, async () => {
    await reaches(await deploy('v1', agent(posting(pawl.notDone('429'), error), onceOnly)), 'parked')
    assert.deepEqual(sent, [970, 970])
  })
}

test('such a tool is one step with its sub-agent, so no crash can fall between two parts', async () => {
  const tool = input => posting()(input).then(async () => (await generateText(durable({ model: modelNamed('new'), prompt: 'Check' }))).text)
  const flow = await deploy('v1', agent(tool, onceOnly))
  await reaches(flow, 'done')
  assert.equal((await flow.steps('a')).filter(step => step.name.includes('post')).length, 1)
})

test('a cancel waits for such a tool', async () => {
  let begin, land
  const [begun, landed] = [new Promise(resolve => (begin = resolve)), new Promise(resolve => (land = resolve))]
  const flow = await deploy('v1', agent((input, { abortSignal }) => (begin(), landed.then(() => pause(30, input, { signal: abortSignal })).then(posting())), onceOnly))
  await begun
  await pawl.cancelRun(flow.ref('a')).then(land)
  await reaches(flow, 'canceled')
  assert.deepEqual(sent, [970])
})

test('the tool of a sub-agent cannot be at most once', async () => {
  await reaches(await deploy('v1', agent(agent(posting(), onceOnly))), 'parked')
  assert.deepEqual(sent, [])
})

test('a misspelt tool is refused', async () => {
  await reaches(await deploy('v1', agent(posting(), { atMostOnce: ['psot'] })), 'parked')
  assert.match(lines.join(), /names the tool psot/)
  assert.deepEqual(sent, [])
})

test('prepareCall may add or remove a tool that is at most once', async () => {
  const tool = { inputSchema: jsonSchema({ type: 'object' }), execute: posting() }
  const settings = { model: modelNamed('new'), tools: { refund: tool }, prepareCall: call => ({ ...call, tools: { post: tool } }) }
  const ask = async () => (await new ToolLoopAgent(durable(settings, { atMostOnce: ['post', 'refund'] })).generate({ prompt: 'Post' })).text
  await reaches(await deploy('v1', ask), 'done')
  assert.deepEqual(sent, [970])
})

for (const [when, isRetired] of Object.entries({ 'before the run': () => true, 'after a tool': output => output })) {
  test(`a release is enough for a model that is retired ${when}`, async () => {
    const old = modelNamed('old', output => assert.ok(!isRetired(output), answering(404)))
    await reaches(await deploy('v1', agent(posting(), {}, old)), 'parked')
    await reaches(await deploy('v2', agent(posting())), 'done')
    assert.deepEqual(sent, [970])
  })
}

test('and for a stream of such a model', async () => {
  const parts = [{ type: 'finish', finishReason: { unified: 'stop' }, usage: { inputTokens: {}, outputTokens: {} } }]
  const streaming = (modelId, doStream) => () => streamText(durable({ model: new MockLanguageModelV3({ modelId, doStream }), prompt: 'Post', onError() {} })).text
  await reaches(await deploy('v1', streaming('old', () => Promise.reject(answering(404)))), 'parked')
  await reaches(await deploy('v2', streaming('new', async () => ({ stream: ReadableStream.from(parts) }))), 'done')
})

test("a model's Retry-After only lengthens the backoff", async () => {
  const times = []
  const model = modelNamed('busy', () => assert.ok(times.push(pawl.now()) > 2, answering(429, { 'retry-after': times.length === 1 ? '1' : '600' })))
  const flow = pawl.workflow('flow', agent(posting(), { modelPolicy: pawl.backoff({ first: '1m' }) }, model))
  await explore([flow], () => flow.ref('a')(), { failures: 0 })
  assert.ok(times[1] - times[0] >= 30_000 && times[2] - times[1] >= 600_000, String(times))
})
