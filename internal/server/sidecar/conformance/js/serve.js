// serve listens on the port that the runtime expects, and prints that it is ready.

const http = require('http')
const http2 = require('http2')
const { pipeline } = require('stream')
const { sys } = require('kar-sdk')

const hopHeaders = ['connection', 'keep-alive', 'transfer-encoding']

const endToEnd = headers => Object.fromEntries(Object.entries(headers).filter(([name]) => name[0] !== ':' && !hopHeaders.includes(name)))

// h2c returns a server that speaks only HTTP/2 without TLS. The SDK's sys.h2c needs the package spdy, which Node 26 cannot load, and
// Express does not run on node:http2. So this server passes each request on to the application over HTTP/1.
function h2c (app) {
  const inner = http.createServer(app).listen(0, '127.0.0.1')
  inner.keepAliveTimeout = 0
  return http2.createServer((request, response) => {
    const target = { host: '127.0.0.1', port: inner.address().port, method: request.method, path: request.url, headers: endToEnd(request.headers) }
    const forwarded = http.request(target, answer => {
      response.writeHead(answer.statusCode, endToEnd(answer.headers))
      pipeline(answer, response, () => {})
    })
    forwarded.on('error', error => response.destroy(error))
    request.pipe(forwarded)
  })
}

module.exports = function serve (app) {
  app.use(sys.errorHandler)
  const server = process.env.H2C ? h2c(app) : http.createServer(app)
  server.listen(Number(process.env.KAR_APP_PORT), '127.0.0.1', () => {
    console.log('ready ' + JSON.stringify({
      pid: process.pid,
      app: Number(process.env.KAR_APP_PORT),
      runtime: Number(process.env.KAR_RUNTIME_PORT)
    }))
  })
}
