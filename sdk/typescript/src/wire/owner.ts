// The credential for a server that this user has started without a token (docs/reference/http.md#the-owners-token).
import { readFileSync } from 'node:fs'

/** A bearer token that is valid only for one server process, and the address to which it may be sent. */
export interface Ticket {
  hostname: string
  token: string
}

/** Returns the ticket for the process with this address and nonce, unless the user has no token. */
export function ticketFor(hostname: string, port: string, nonce: string): Ticket | undefined {
  try {
    const key = readFileSync(`${process.getBuiltinModule('node:os').homedir()}/.pawl/token`, 'utf8').trim()
    return { hostname, token: process.getBuiltinModule('node:crypto').createHmac('sha256', key).update(`ticket ${hostname} ${port} ${nonce}`).digest('hex') }
  } catch {
    return undefined
  }
}
