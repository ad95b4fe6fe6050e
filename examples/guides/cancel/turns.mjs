// Cancels a chat whose model stalls after two words, and keeps those words.
import { setTimeout as sleep } from 'node:timers/promises'
import { act, Actor, backoff, cancel, close, defaultPolicy, defer, serve, signal, start, tail } from 'pawl'

defaultPolicy(backoff({ timeout: '2m' }))

let speak
const speaking = new Promise((resolve) => { speak = resolve })

class Chat extends Actor {
  busy = false

  send(prompt) {
    defer(this.ended)
    this.busy = true
    return tail(this.think, prompt)
  }
  think() {
    return act(this, 'reply', async () => {
      speak()
      await sleep(3_600_000, null, { signal: signal() }).catch(() => {})
      return 'Once upon'
    })
  }
  ended() { this.busy = false }
  state() { return this.busy ? 'busy' : 'idle' }
}
await serve(Chat)
const chat = Chat.ref('ann')
const turn = await start(chat.send, 'a story', { within: '5m' })
await speaking
await cancel(chat, 'the user has pressed stop')
console.log([await turn.result(), (await turn.status()).status, await chat.state()].join('\n'))
await close()
