// The default policy. Each case is a program of its own, since a process has only one.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { test } from 'node:test'
import { promisify } from 'node:util'

/** Returns the report of explore for an action that always throws. */
async function reportUnder(declarations) {
  const program = `
    import { act, backoff, defaultPolicy, workflow } from 'pawl'
    import { explore } from 'pawl/testing'
    ${declarations}
    const flow = workflow('flow', () => act('ask', () => { throw new Error('down') }))
    await explore([flow], () => flow.ref('a')(), { failures: 0 }).catch(e => console.log(e.message))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: new URL('.', import.meta.url) })
  return stdout
}

test('an action is retried until it has an answer, with or without a default policy', async () => {
  assert.match(await reportUnder(''), /keeps failing/)
  assert.match(await reportUnder("defaultPolicy(backoff({ timeout: '10s' })); defaultPolicy(backoff({ patient: true, timeout: '10s' }))"), /keeps failing/)
})

test('the default policy cannot decline patience', () => assert.rejects(reportUnder('defaultPolicy(backoff({ patient: false }))'), /always retries until it has an answer/))

test('the default policy is a backoff', () => assert.rejects(reportUnder("defaultPolicy({ timeout: '10s' })"), /defaultPolicy needs a backoff/))

test('there is one default policy, above the first workflow', async () => {
  const [first, order] = ['defaultPolicy(backoff({ attempts: 2 }))', "workflow('order', () => {})"]
  await assert.rejects(reportUnder(`${first}; defaultPolicy(backoff({ attempts: 3 }))`), /two default policies/)
  await assert.rejects(reportUnder(`${order}; ${first}`), /comes after the workflow order: put the call of defaultPolicy above the first workflow/)
  assert.match(await reportUnder(`${first}; ${order}; ${first}`), /failed 2 of 2 attempts/)
})
