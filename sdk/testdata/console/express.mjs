// An application whose login is a cookie with the name of the user.
import { createRequire } from 'node:module'
import { Actor, close, follow, log, serve, sse, webConsole } from 'pawl'

const require = createRequire(new URL('../../typescript/', import.meta.url))
const [express, compression] = ['express', 'compression'].map(name => require(name))

class Till extends Actor {
  add(sale) {
    if (sale.cents < 0) throw new RangeError('no refunds')
    return sale.cents
  }
}
class Chat extends Actor {
  messages = log()
  say(text) { this.messages.append(text) }
}
await serve(Till, Chat)

const app = express()
app.use(compression())
app.use(express.json())
app.use((request, _, next) => {
  const name = request.headers.cookie?.slice('user='.length)
  request.user = name && { name, admin: name === 'alice' }
  next()
})
app.use('/pawl', webConsole(request => request.user && { name: request.user.name, role: request.user.admin ? 'operator' : 'viewer' }))
app.get('/events', (req, res) => {
  const chat = Chat.ref('ann'), cursor = req.get('Last-Event-ID') ?? req.query.after
  sse(follow(chat.messages, cursor), res)
})
const server = app.listen(process.env.PORT, '127.0.0.1')
process.once('SIGTERM', () => server.close(() => close()))
