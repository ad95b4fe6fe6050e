// Runs an agent's loop with a function in the place of the model, and approves its refund.
import { act, Actor, answer, ask, backoff, close, defaultPolicy, defer, follow, log, onAnswer, serve, start, tail } from 'pawl'

defaultPolicy(backoff({ timeout: '2m' }))

const bounded = backoff({ attempts: 8, first: '500ms' }) // a person waits for the answer

async function model(history, show) {
  const reply = [
    { text: 'Let me look.', tools: ['order', 'parcel'] },
    { text: 'It is broken.', tools: ['refund'] },
    { text: 'You have your money back.', tools: [] },
  ][history.filter((line) => line.startsWith('model')).length]
  show(reply.text)
  return reply
}

class Chat extends Actor {
  messages = log()
  tools = []

  send(prompt) {
    defer(this.ended)
    this.messages.append(`user: ${prompt}`)
    return tail(this.think)
  }
  async think() {
    const history = await this.messages.last(40)
    const reply = await act(this, 'model', () => model(history, (text) => this.messages.preview(text)), bounded)
    this.messages.append(`model: ${reply.text}`)
    this.tools = reply.tools
    if (reply.tools.includes('refund')) return onAnswer(await ask('approval', reply.tools, { within: '24h' }), this.decided)
    if (reply.tools.length > 0) return tail(this.useTools)
  }
  decided(approval) {
    if (approval.value) return tail(this.useTools)
  }
  async useTools() {
    const results = await Promise.all(this.tools.map((tool, n) => act(this, `tool ${n}`, async () => `${tool} is done`, bounded)))
    for (const result of results) this.messages.append(`tool: ${result}`)
    return tail(this.think)
  }
  ended() { this.messages.append('end') }
}
await serve(Chat)
const chat = Chat.ref('ann')
await start(chat.send, 'Where is my teapot?')
for await (const { kind, value } of follow(chat.messages)) {
  if (kind !== 'entry') continue
  console.log(value)
  if (value === 'model: It is broken.') await answer(chat, 'approval', true)
  if (value === 'end') break
}
await close()
