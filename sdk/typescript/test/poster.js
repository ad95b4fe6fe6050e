// A process for tries.test.js to kill: node poster.js DIRECTORY URL. It posts at most once.

import * as pawl from 'pawl'

const [dir, url] = process.argv.slice(2)
pawl.defaultPolicy(pawl.backoff({ timeout: '1m' }))
process.stdin.resume().on('end', () => process.exit(1)) // the test has gone

const post = async path => (await fetch(`${url}/${path}`, { method: 'POST' })).text()
const order = pawl.workflow('order', () => pawl.actOn('post', post, 'post/1', pawl.atMostOnce))

pawl.connect({ engine: `local:${dir}?durability=process`, version: 'v1' })
await pawl.serve(order)
await pawl.start(order.ref('1'))
