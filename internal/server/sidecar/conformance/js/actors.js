// The actors and the service that the cases call, on the published kar-sdk.

const express = require('express')
const { actor, tailCall, sys } = require('kar-sdk')
const { note, pass } = require('./witness')
const serve = require('./serve')

// Echo returns its arguments.
class Echo {
  constructor (id) { this.id = id; this.constant = 42 }
  value (x) { return x }
  all (...args) { return args }
  none () {}
  self () { return { id: this.id, kar: this.kar.id, type: this.kar.type } }
  fail (message) { throw new Error(message) }
  async told (name, data) { await note(name, data) }
}

// Lively reports its activation and deactivation.
class Lively {
  async activate () { await note('activated/' + this.kar.id) }
  async deactivate () { await note('deactivated/' + this.kar.id) }
  hello () { return 'hello' }
}

// Refusing cannot be activated.
class Refusing {
  activate () { throw new Error('not today') }
  hello () { return 'hello' }
}

// Counter reads, gives other calls the chance to interfere, and writes.
class Counter {
  async add (n) {
    const before = await actor.state.get(this, 'n') || 0
    await new Promise(resolve => setImmediate(resolve))
    await actor.state.set(this, 'n', before + n)
    return before + n
  }

  async get () { return await actor.state.get(this, 'n') || 0 }
}

// Peer calls others, which may call back.
class Peer {
  async ask (other, method, ...args) {
    return actor.call(this, actor.proxy('Peer', other), method, ...args)
  }

  // through calls the first actor, which calls the second, and so on; the last returns
  // the value.
  async through (path) {
    this.depth = (this.depth || 0) + 1
    try {
      if (path.length === 0) return { at: this.kar.id, depth: this.depth }
      const [next, ...rest] = path
      return await actor.call(this, actor.proxy('Peer', next), 'through', rest)
    } finally {
      this.depth--
    }
  }

  // both calls two others concurrently.
  async both (a, b, method, ...args) {
    return Promise.all([a, b].map(id => actor.call(this, actor.proxy('Peer', id), method, ...args)))
  }

  // back calls the given actor, which waits for this call.
  async back (to) { return actor.call(this, actor.proxy('Peer', to), 'value', this.kar.id) }
  value (x) { return x }

  // tells sends a tell and continues.
  async tells (to, name, data) {
    await actor.tell(this, actor.proxy('Echo', to), 'told', name, data)
    return 'told'
  }

  async promises (to, x) { return (await actor.asyncCall(this, actor.proxy('Echo', to), 'value', x))() }
  async nestedFailure (to) {
    try {
      await actor.call(this, actor.proxy('Echo', to), 'fail', 'inner')
    } catch (err) {
      return 'caught'
    }
    return 'no error'
  }

  // once calls another actor in the first attempt only.
  async once (child, gate) {
    if (await actor.state.get(this, 'called')) return 'tried again'
    await actor.state.set(this, 'called', true)
    return actor.call(this, actor.proxy('Slow', child), 'run', child, gate)
  }

  async root (to) { return actor.rootCall(actor.proxy('Echo', to), 'value', 'root') }
}

// Slow runs as long as the test requires, and reports its begin and end.
class Slow {
  async run (name, gate) {
    await note(name, 'begin')
    if (gate) await pass(gate)
    await note(name, 'end')
    return name
  }

  // keep writes its process id when the test allows it, and reports the result.
  async keep (name, gate) {
    await note(name, process.pid)
    await pass(gate)
    try {
      await actor.state.set(this, 'by', process.pid)
    } catch (err) {
      await note(name + '/refused', process.pid)
      throw err
    }
    await note(name + '/kept', process.pid)
    return process.pid
  }

  // announce sends its process id by a tell and by a reminder, which carry no session, when the test opens a gate
  // for this process.
  async announce (name) {
    await note(name, process.pid)
    await pass(`${name}/${process.pid}`)
    await Promise.allSettled([
      actor.tell(actor.proxy('Slow', name + '-board'), 'hear', name, process.pid),
      actor.reminders.schedule(this, 'hear', { id: 'r', targetTime: new Date('2100-01-01') }, name, process.pid)
    ])
    await note(name + '/sent', process.pid)
    return process.pid
  }

  hear (name, pid) { return note(name + '/heard', pid) }

  // parent calls two others concurrently, and is killed meanwhile.
  async parent (name, gate, ...children) {
    await note(name, 'begin')
    const calls = children.map(c => actor.call(this, actor.proxy('Slow', c), 'run', c, gate))
    await Promise.all(calls)
    await note(name, 'end')
    return name
  }
}

// Tail ends its methods with calls.
class Tail {
  async down (n) {
    await note('tail/' + this.kar.id, n)
    return n > 0 ? actor.tailCall(this, 'down', n - 1) : 'landed'
  }

  to (type, id, method, ...args) { return actor.tailCall(actor.proxy(type, id), method, ...args) }
  // The SDK misspells its export.
  release (n) { return n > 0 ? actor.tailCallReleaasingLock(this, 'release', n - 1) : 'released' }
  service (path, body) { return tailCall('actors', path, body) }

  // held waits for a gate and then calls itself: no other call runs in between.
  async held (gate) {
    await note('held/' + this.kar.id, 'one')
    await pass(gate)
    return actor.tailCall(this, 'second')
  }

  async second () { await note('held/' + this.kar.id, 'two'); return 'two' }
  async between () { await note('held/' + this.kar.id, 'between') }
}

// Clock receives reminders.
class Clock {
  async tick (...args) { await note('tick/' + this.kar.id, { at: Date.now(), args }) }
}

// Listener receives events.
class Listener {
  async event (e) { await note('event/' + this.kar.id, e) }
}

// Store keeps state from within a method.
class Store {
  async keep (key, value) {
    await actor.state.set(this, key, value)
    return actor.state.get(this, key)
  }

  async keepAndFail (key, value) {
    await actor.state.set(this, key, value)
    throw new Error('after the write')
  }

  async all () { return actor.state.getAll(this) }
}

const service = express()
service.get('/hello', (req, res) => res.type('text/plain').send('hello ' + (req.query.name || 'you')))
service.all('/mirror', express.text({ type: '*/*' }), (req, res) => {
  res.set('X-Answer', 'from the service').status(req.method === 'PUT' ? 201 : 200)
    .json({ method: req.method, body: req.body, type: req.get('content-type'), custom: req.get('x-custom'), query: req.query })
})
service.post('/double', express.json({ strict: false }), (req, res) => res.json(2 * req.body))
service.post('/told', express.json(), (req, res, next) => note(req.body.name, req.body.data).then(() => res.send('OK'), next))
service.post('/shutdown', (req, res) => { res.send('OK'); sys.shutdown() })
service.get('/teapot', (req, res) => res.status(418).type('text/plain').send('short and stout'))

const app = express()
app.use(service) // first: the SDK's router reads every body as JSON
app.use(sys.actorRuntime({ Echo, Lively, Refusing, Counter, Peer, Slow, Tail, Clock, Listener, Store }))

module.exports = app

if (require.main === module) serve(app)
