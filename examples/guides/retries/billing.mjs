// Bills three missed months under a retry policy and two limits. The bank is down for February.
import { act, Actor, backoff, close, current, Failure, limit, outcomeUnknown, schedule, serve } from 'pawl'

class Busy extends Failure {}
const bounded = backoff({ attempts: 3, first: '10ms', timeout: '1s', on: e => e instanceof Busy })
const bank = limit('bank', { atOnce: 10 })
const volume = limit('volume', { share: 'tenant', rateEach: 1000 })
let left = 3

class Customer extends Actor {
  static retried = { bill: bounded }

  async bill(amount) {
    if (current().attempt === 1) throw new Busy() // the method's policy retries
    const day = current().due.toISOString().slice(0, 10)
    let requests = 0
    const charge = () => {
      if (++requests === 1 || day.includes('-02-')) throw new Busy()
    }
    try {
      await act(this, 'charge', charge, bounded, bank, volume.cost(amount))
      report(`${day}: paid at request ${requests}`)
    } catch (e) {
      if (outcomeUnknown(e)) report(`${day}: given up after ${requests} requests`)
      throw e
    }
  }
}

function report(line) {
  if (left > 0) console.log(line)
  if (--left === 0) void close()
}
await serve(Customer)
await schedule('bill', { months: 1, from: new Date('2026-01-31T09:00Z'), misfire: 'all' }, Customer.ref('ann').bill, 20)
