import express from 'express'
import kar from 'kar-sdk'
import { measure } from './load.mjs'

const { actor, sys } = kar

class Counter {
  async add(n) {
    this.count = (this.count ?? (await actor.state.get(this, 'count')) ?? 0) + n
    await actor.state.set(this, 'count', this.count)
    return this.count
  }
}

express().use(sys.actorRuntime({ Counter })).listen(process.env.KAR_APP_PORT, '127.0.0.1', () => {
  measure(id => actor.call(actor.proxy('Counter', id), 'add', 1))
})
