// The clients of the mail service and the bank. Both services ignore a request whose key they have seen.

import { Failure, signal } from 'pawl'

export function mail(message: { invoice: string; to: string; subject: string }, key: string): Promise<void> {
  return post(key, '/mail', message)
}

export function bank({ book, ...entry }: { book: 'fees' | 'payments' | 'write-offs'; invoice: string; cents: number; payment?: string }, key: string): Promise<void> {
  return post(key, `/bank/${book}`, entry)
}

async function post(key: string, path: string, body: object): Promise<void> {
  const headers = { 'Idempotency-Key': key, 'Content-Type': 'application/json' }
  const response = await fetch(process.env['PARTNERS'] + path, { method: 'POST', headers, body: JSON.stringify(body), signal: signal() })
  const problem = `${path} answers ${response.status} ${await response.text()}`
  if (response.status >= 500 || response.status === 429) throw new Error(problem) // Pawl retries
  if (!response.ok) throw new Failure(problem)
}
