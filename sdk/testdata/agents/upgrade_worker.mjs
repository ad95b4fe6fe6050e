// A program for the release a6e1fcd9, which upgrade.py runs with that release and then with this checkout.

import { execFileSync } from 'node:child_process'
import { openai } from '@ai-sdk/openai'
import { generateText, stepCountIs, tool } from 'ai'
import { act, ask, close, offer, serve, start, workflow } from 'pawl'
import { durable, toolKey } from 'pawl/vercel-ai'
import { z } from 'zod'

const post = async (name, key = toolKey()) => (await fetch(process.env.SHOP, { method: 'POST', body: JSON.stringify({ tool: name, key }) })).json()
const toolOf = execute => tool({ inputSchema: z.object({ order: z.number() }), execute })
const tools = { refund: toolOf(() => post('refund')), pay: toolOf(() => post('pay')), check: toolOf(async () => Promise.reject(new Error(await post('check')))) }
const settings = { model: openai.chat('scripted'), tools, stopWhen: stepCountIs(5) }
const onStart = () => act('greet', key => post('greet', key))
const options = { plainTools: ['onStart'] }
let waits
const waiting = new Promise(resolve => (waits = resolve))

const support = workflow('support', async name => {
  const expert = toolOf(async () => (await generateText({ ...settings, prompt: `${name} | say Paid.` })).text)
  await generateText(durable({ ...settings, onStart, prompt: `refund | say ${name}` }, options))
  const { text } = await generateText(durable({ ...settings, onStart, tools: { ...tools, expert }, prompt: `check | expert | say Done. | ${name}` }, options))
  const question = await ask('go')
  waits()
  await question.wait()
  return text
})

/** The sub-agent is not durable, which parks the run before its tool pays. An operator lets it continue with its old key. */
function acceptSubAgent(error, started) {
  if (!error.message.includes('a tool of a sub-agent takes a key')) throw error
  execFileSync(process.env.PAWL_BIN, ['runs', 'resume', 'support/pay', '--accept', 'recorded'], { stdio: ['ignore', 'ignore', 'inherit'] })
  return started.result()
}

await serve(support)
for (const name of ['refund', 'pay']) {
  const started = await start(support.ref(name), name)
  if (process.argv[2] === 'begin') await waiting
  else {
    await offer(support.ref(name), 'go', true)
    console.log(await started.result().catch(error => acceptSubAgent(error, started)))
  }
}
if (process.argv[2] === 'end') await close()
