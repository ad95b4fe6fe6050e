import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { URL } from 'node:url'
import { classOf } from '../dist/values/sqlstate.js'

test('SQLSTATEs have the classes that the engine gives them', () => {
  const cases = JSON.parse(readFileSync(new URL('../../../internal/rules/sqlstate/testdata/classes.json', import.meta.url), 'utf8'))
  for (const [want, entries] of Object.entries(cases)) {
    for (const entry of entries) {
      const [severity, code] = entry.split(' ')
      assert.equal(classOf(new Error('wrapped', { cause: { severity, code } })), want, entry)
    }
  }
})
