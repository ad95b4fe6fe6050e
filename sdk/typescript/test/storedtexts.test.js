import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { URL } from 'node:url'
import * as stored from '../dist/values/storedtexts.js'

// Stored runs have these texts. Add lines to the golden file, and change none.
test('stored texts stay byte for byte', () => {
  const sample = text => (typeof text === 'string' ? text : text(...Array.from({ length: text.length }, (_, i) => `<${i}>`)))
  const lines = Object.entries(stored).map(([name, text]) => `${name}: ${sample(text)}`)
  assert.deepEqual(lines, readFileSync(new URL('storedtexts.txt', import.meta.url), 'utf8').trimEnd().split(/\r?\n/))
})
