// An application whose login is a cookie with the name of the user.
import { createRequire } from 'node:module'
import { Actor, serve, webConsole } from 'pawl'

const express = createRequire(new URL('../../typescript/', import.meta.url))('express')

class Till extends Actor {
  add(sale) {
    if (sale.cents < 0) throw new RangeError('no refunds')
    return sale.cents
  }
}
await serve(Till)

const app = express()
app.use(express.json())
app.use((request, _, next) => {
  const name = request.headers.cookie?.slice('user='.length)
  request.user = name && { name, admin: name === 'alice' }
  next()
})
app.use('/pawl', webConsole(request => request.user && { name: request.user.name, role: request.user.admin ? 'operator' : 'viewer' }))
app.listen(process.env.PORT, '127.0.0.1')
