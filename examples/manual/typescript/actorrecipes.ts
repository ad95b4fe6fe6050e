// The recipes for actors, and their scenes.

import assert from 'node:assert/strict'
import { Actor, clearState, Failure, later, log, map, schedule } from 'pawl'
import { advance } from 'pawl/testing'
import { play } from './partners.js'

// snippet: convert-state
class GiftCard extends Actor {
  static readOnly = ['balance']
  dollars = 0 // earlier releases stored the balance here
  cents = 0

  activate(): void {
    this.cents += 100 * this.dollars
    this.dollars = 0
  }

  spend(cents: number): number {
    if (cents > this.cents) throw new Failure('not enough funds')
    return (this.cents -= cents)
  }

  balance(): number {
    return this.cents + 100 * this.dollars // the balance may not be converted yet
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

class FilledGiftCard extends GiftCard {
  static type = 'GiftCard'

  /** Writes as the earlier release did. */
  fill(dollars: number): void {
    this.dollars = dollars
  }
}

class ReadRoom extends Room {
  static type = 'Room'

  size(): Promise<number> {
    return this.messages.length()
  }
}

export async function main(): Promise<void> {
  await play('convert state', [FilledGiftCard], async () => {
    const card = FilledGiftCard.ref('ann')
    await card.fill(50)
    await advance('1h') // the actor leaves memory
    const before = await card.balance()
    await assert.rejects(card.spend(9000), Failure)
    console.log(before, await card.balance(), await card.spend(150), await card.balance())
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
