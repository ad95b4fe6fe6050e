// The snippet of the guide on methods that fail.

import { actOn, Actor, Failure, keepStep, tell } from 'pawl'
import { play, saying } from './partners.js'

const wireMoney = saying('wire')
const mailReceipt = saying('receipt for')

// snippet: whole-method
class Purse extends Actor {
  cents = 0

  async payOut(cents: number): Promise<void> {
    if (cents > this.cents) throw new Failure('not enough funds')
    await actOn(this, 'wire', wireMoney, cents)
    this.cents -= cents
    // The money is paid. The mail can still fail, so send it in a separate request.
    await tell(this.sendReceipt, cents)
  }

  async sendReceipt(cents: number): Promise<void> {
    await actOn(this, 'mail', mailReceipt, cents, keepStep)
  }
}
// end of snippet

class FilledPurse extends Purse {
  fill(cents: number): number {
    return (this.cents += cents)
  }
}

export async function main(): Promise<void> {
  await play('whole method', [FilledPurse], async () => {
    const purse = FilledPurse.ref('ann')
    await purse.fill(100)
    await purse.payOut(70)
    console.log(await purse.fill(0))
  })
}
