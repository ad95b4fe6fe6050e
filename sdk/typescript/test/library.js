// A package in node_modules, such as a tracer or a library for dates.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const dir = mkdtempSync(join(tmpdir(), 'pawl'))
const file = join(dir, 'node_modules', 'library.mjs')
mkdirSync(join(dir, 'node_modules'))
writeFileSync(file, `
  import http from 'node:http'
  export const now = () => Date.now()
  export const instant = () => Temporal.Now.instant()
  export const post = url => Promise.resolve().then(() => void http.request(url, { method: 'POST' }, answer => answer.resume()).end())
  export const span = () => ({ at: Date.now(), took: performance.now(), id: Math.random(), trace: crypto.randomUUID() })
  export const isDate = value => value.constructor === Date
  export const flushLater = () => void setTimeout(() => {}, 1).unref()
  export const log = url => void fetch(url)
  export const send = url => Promise.resolve().then(() => fetch(url))`)

export const library = await import(pathToFileURL(file))
process.on('exit', () => rmSync(dir, { recursive: true })) // Pawl reads the source to see a comparison with Date
