// The releases of a till for TestValuesThatCodeCannotRead; till.py and Tills.java have the same.

import { Actor, map, serve } from 'pawl'

/** Returns a schema that requires one field, and strips the others. */
const only = name => ({
  '~standard': {
    validate: input => (name in input ? { value: { [name]: input[name] } } : { issues: [{ message: 'is required', path: [name] }] }),
    jsonSchema: { input: () => ({ type: 'object', properties: { [name]: { type: 'number' } } }) },
  },
})

class Till extends Actor {
  opened = 0

  activate() { this.opened++ }
}

class Summing extends Till {
  static readOnly = ['show']
  sum = 0

  show() { return this.sum }
}

class Euro extends Summing {
  last = { cents: 0 }
  receipts = map()

  pay({ cents }) {
    this.last = { cents }
    this.receipts.set('last', cents)
    return (this.sum += cents)
  }
}

class AnyCurrency extends Summing {
  last = { cents: 0, currency: '' }
  receipts = map()

  pay({ cents, currency = '' }) {
    this.last = { cents, currency }
    return (this.sum += currency ? 0 : cents)
  }
}

class Noted extends Euro {
  note = 'none'

  swap(note) {
    const before = this.note
    this.note = note
    return before
  }
}

class Converting extends Euro {
  tenths = 0

  activate() {
    this.tenths += 10 * this.sum + 1
    this.sum = 0
  }
}

class RenamedField extends Till {
  total = 0
  last = { cents: 0 }
  receipts = map()

  pay({ cents }) { return (this.total += cents) }
}

class RemovedField extends RenamedField {
  static removed = ['sum']
}

class RenamedMap extends Summing {
  last = { cents: 0 }
  slips = map()

  pay({ cents }) { return (this.sum += cents) }
}

class RenamedMember extends Euro {
  last = { amount: 0 }
}

class RenamedInput extends Euro {
  static input = { pay: only('amount') }

  pay({ amount }) { return (this.sum += amount) }
}

class RemovedCurrency extends Euro {
  static removed = ['last.currency']
}

const releases = { Euro, AnyCurrency, Noted, Converting, RenamedField, RemovedField, RenamedMap, RenamedMember, RenamedInput, RemovedCurrency }
await serve(Object.assign(releases[process.argv[2]], { type: 'Till' }))
console.log('hosting')
if (process.argv.includes('yen')) {
  let euros = 0
  for (let i = 0; i < 20; i++) euros += await AnyCurrency.ref(String(i)).pay({ cents: 100, currency: 'JPY' })
  console.log('euros:', euros)
}
