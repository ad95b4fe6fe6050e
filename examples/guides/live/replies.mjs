// Streams a reply as previews, follows the log, and watches a count.
import { setTimeout as sleep } from 'node:timers/promises'
import { act, Actor, backoff, close, defaultPolicy, follow, log, serve, start, watch } from 'pawl'

defaultPolicy(backoff({ timeout: '2m' }))

class Chat extends Actor {
  static readOnly = ['count']
  messages = log()

  async send(prompt) {
    this.messages.append(await act(this, 'reply', async () => {
      for (const word of prompt.toUpperCase().split(' ')) {
        this.messages.preview(`${word} `)
        await sleep(200)
      }
      return prompt.toUpperCase()
    }))
  }
  count() { return this.messages.length() }
}
await serve(Chat)
const chat = Chat.ref('ann')
await start(chat.send, 'one word at a time')
for await (const update of follow(chat.messages)) {
  if (update.kind === 'preview') process.stderr.write(update.text)
  if (update.kind !== 'entry') continue
  console.log(update.position, update.value)
  break
}
for await (const count of watch(chat.count)) {
  console.log(count)
  break
}
await close()
