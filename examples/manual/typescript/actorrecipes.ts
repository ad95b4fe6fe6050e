// The recipes for actors, and their scenes.

import { Actor, clearState, later, log, map, schedule } from 'pawl'
import { advance } from 'pawl/testing'
import { play } from './partners.js'

// snippet: convert-state
class GiftCard extends Actor {
  static conversions = {
    2: ({ dollars }: { dollars: number }) => ({ cents: 100 * dollars }),
  }

  cents = 0

  add(cents: number): number {
    return (this.cents += cents)
  }
}

// snippet: drop-duplicates
class Revenue extends Actor {
  total = 0
  seen = map<boolean>()

  async book(receipt: { id: string; cents: number }): Promise<number> {
    if (await this.seen.has(receipt.id)) return this.total
    this.seen.set(receipt.id, true)
    later('30d', this.forget, receipt.id)
    return (this.total += receipt.cents)
  }

  forget(id: string): void {
    this.seen.delete(id)
  }
}

// snippet: expire
class Room extends Actor {
  posted = 0
  messages = log<string>()

  async post(text: string): Promise<number> {
    this.messages.append(text)
    await schedule('expire', { after: '30d' }, this.expire)
    return ++this.posted
  }

  expire(): void {
    clearState()
  }
}

// end of snippet

class ReadRoom extends Room {
  static type = 'Room'

  size(): Promise<number> {
    return this.messages.length()
  }
}

export async function main(): Promise<void> {
  await play('convert state', [GiftCard], async () => {
    const card = GiftCard.ref('ann')
    const before = await card.add(GiftCard.conversions[2]({ dollars: 50 }).cents)
    await advance('1h') // the actor leaves memory
    console.log(before, await card.add(150))
  })
  await play('drop duplicates', [Revenue], async () => {
    const totals: number[] = []
    for (const id of ['r1', 'r1', 'r2', 'r1']) {
      totals.push(await Revenue.ref('shop').book({ id, cents: 5 }))
      await advance('11d')
    }
    console.log(...totals)
  })
  await play('expire', [ReadRoom], async () => {
    const room = ReadRoom.ref('lobby')
    const posted: number[] = []
    for (const silence of ['29d', '29d', '31d', 0] as const) {
      posted.push(await room.post('hi'))
      await advance(silence)
    }
    console.log(...posted, await room.size())
  })
}
