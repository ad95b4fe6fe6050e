// Runs an agent's loop with a function in the place of the model, and approves its refund.
import { actOn, Actor, append, backoff, close, defaultPolicy, follow, log, offer, preview, readStep, receive, serve, start, workflow } from 'pawl'

defaultPolicy(backoff({ timeout: '2m' }))

const bounded = backoff({ attempts: 8, first: '500ms' }) // a person waits for the answer

async function model(history) {
  const reply = [
    { text: 'Let me look.', tools: ['order', 'parcel'] },
    { text: 'It is broken.', tools: ['refund'] },
    { text: 'You have your money back.', tools: [] },
  ][history.filter((line) => line.startsWith('model')).length]
  preview(reply.text)
  return reply
}

class Chat extends Actor {
  static readOnly = ['history']
  messages = log() // of the finished turns

  history() { return this.messages.last(40) }
  add(messages) { for (const message of messages) this.messages.append(message) }
}

// Its runs have the id of their chat, so a chat has one turn at a time.
const turn = workflow('turn', async (prompt, id) => {
  const [history, said] = [await Chat.ref(id).history(), []]
  const say = (message) => (said.push(message), append(message))
  say(`user: ${prompt}`)
  while (true) {
    const reply = await actOn('model', model, [...history, ...said], readStep, bounded)
    say(`model: ${reply.text}`)
    if (reply.tools.length === 0) return Chat.ref(id).add(said)
    for (const tool of reply.tools) {
      const approved = tool !== 'refund' || (await receive('approval', { example: true, within: '24h' }))
      say(`tool: ${approved ? await actOn('tool', async (name) => `${name} is done`, tool, bounded) : 'refused'}`)
    }
  }
})

await serve(Chat, turn)
await start(turn.ref('ann'), 'Where is my teapot?', { newRun: 'first prompt' })
for await (const { kind, value } of follow(turn.ref('ann'))) {
  if (kind !== 'entry') continue
  console.log(value)
  if (value === 'model: It is broken.') await offer(turn.ref('ann'), 'approval', true)
}
await close()
