// A release for TestRetriesFollowARollBack, whose action always fails in v2; canary.py has the same.

import { act, Actor, retry, schedule, serve, workflow } from 'pawl'

const version = process.env.PAWL_APP_VERSION

function pay(caller, ...actor) {
  return act(...actor, 'pay', async () => {
    console.log(`${caller} pays`)
    if (version === 'v2') throw retry(new Error('wrong address'), '100ms')
    return version
  })
}

class Till extends Actor {
  pay() { return pay('method', this) }
}

const canary = workflow('canary', async caller => await pay(caller))
await serve(Till, canary)
await schedule('yearly', { cron: `0 ${version[1]} 1 1 *` }, canary.ref('report'), 'schedule')
console.log('hosting')
