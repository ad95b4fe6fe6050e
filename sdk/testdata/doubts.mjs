// The payments of TestADoubtIsNotForgotten; doubts.py and Doubts.java have the same.

import * as pawl from 'pawl'

const seen = new Set()

class Declined extends pawl.Failure {}

const post = (path, key) => fetch(`${process.env.LEDGER}/${path}`, { method: 'POST', headers: { 'Idempotency-Key': key } })

async function charge(path, key) {
  if (seen.has(key)) throw new Declined('insufficient funds')
  seen.add(key)
  await post(path, key)
  if (path.endsWith('visa')) throw pawl.retry('status 503')
  return 'amex'
}

const refund = pawl.undoFunction('refund', async path => { await post(path.replace('visa', 'refund'), pawl.actionKey()) })

async function pay(name, ...owner) {
  try {
    return await pawl.actOn(...owner, 'first', charge, `${name}/visa`, ...(name.endsWith('undo') ? [pawl.undo(refund)] : []))
  } catch (e) {
    if (name.endsWith('tested') && !pawl.outcomeUnknown(e)) throw e
  }
  return await pawl.actOn(...owner, 'second', charge, `${name}/amex`)
}

class Till extends pawl.Actor {
  card = ''

  async pay() {
    this.card = await pay(this.id, this)
    return this.card
  }
}

await pawl.serve(pawl.workflow('order', name => pay(name)), refund, Till)
console.log('hosting')
