// The default policy of edition 3. Each case is a program of its own, since a process has one edition.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { test } from 'node:test'
import { promisify } from 'node:util'

/** Returns the report of explore for an action that always throws. */
async function reportUnder(declarations) {
  const program = `
    import { act, backoff, edition, workflow } from 'pawl'
    import { explore } from 'pawl/testing'
    ${declarations}
    const flow = workflow('flow', () => act('ask', () => { throw new Error('down') }))
    await explore([flow], () => flow.ref('a')(), { failures: 0 }).catch(e => console.log(e.message))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: new URL('.', import.meta.url) })
  return stdout
}

test('edition 3 is patient, with or without a default policy', async () => {
  assert.match(await reportUnder('edition(3)'), /keeps failing/)
  assert.match(await reportUnder("edition(3, backoff({ timeout: '10s' })); edition(3, backoff({ patient: true, timeout: '10s' }))"), /keeps failing/)
  assert.match(await reportUnder('edition(2)'), /will not be retried automatically/)
})

test('a declaration without a policy keeps the given one', async () => {
  assert.match(await reportUnder('edition(3); edition(3, backoff({ attempts: 2 })); edition(3)'), /failed 2 of 2 attempts/)
})

test('the default policy cannot decline patience', () => assert.rejects(reportUnder('edition(3, backoff({ patient: false }))'), /edition 3 always retries until it has an answer/))
