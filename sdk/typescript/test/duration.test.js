import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { URL } from 'node:url'
import { seconds } from '../dist/wire/duration.js'

test('durations are read as the engine reads them', () => {
  const cases = JSON.parse(readFileSync(new URL('../../../internal/sys/human/testdata/durations.json', import.meta.url), 'utf8'))
  for (const [text, want] of Object.entries(cases)) {
    if (want === null) assert.throws(() => seconds(text), /is not a duration/, text)
    else assert.equal(seconds(text), want, text)
  }
})
