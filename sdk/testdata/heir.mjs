// The continuations of the archive in continuations. heir.py and Heir.java have the same.

import { Actor, current, retry, serve } from 'pawl'

const textOf = ({ value, error }) => (error ? error.code : value)

class Desk extends Actor {
  static input = { plain: { '~standard': { validate: value => ({ value }) } } }
  heard(news) {
    if (textOf(news) === 'again' && current().attempt === 1) throw retry('busy')
    return textOf(news)
  }
  plain(news) { return textOf(news) }
  won(first) { return `${first.name}=${textOf(first)}` }
  gathered(results) { return results.map(result => this.won(result)).join(' ') }
}

await serve(Desk)
console.log('hosting')
