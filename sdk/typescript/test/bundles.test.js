// An open run keeps its times and random values on each release, also in a bundle.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build } from 'esbuild'

const source = fileURLToPath(new URL('release.js', import.meta.url))

let dir
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'pawl'))))
afterEach(() => rmSync(dir, { recursive: true }))

async function release(version, id, file = source) {
  const { stdout } = await promisify(execFile)(process.execPath, [file, version, join(dir, 'data'), id], { timeout: 120_000 })
  return JSON.parse(stdout)
}

test('a run keeps its values on another release, and after a rollback', async () => {
  const { values } = await release('v1', 'saving')
  for (const version of ['v2', 'v1']) assert.deepEqual((await release(version, 'saving')).values, values)
})

const withoutPawl = { name: 'without pawl', setup: b => b.onResolve({ filter: /^pawl$/ }, () => ({ path: new URL('../dist/index.js', import.meta.url).href, external: true })) }
const bundles = { 'with Pawl': {}, 'without Pawl': { plugins: [withoutPawl] }, minified: { plugins: [withoutPawl], minify: true } }

for (const [kind, options] of Object.entries(bundles)) {
  test(`a bundle keeps its values, and may fetch: ${kind}`, async () => {
    const outfile = join(dir, 'bundle.mjs')
    const stdin = { contents: "import './release.js'; export { default } from 'p-queue'", resolveDir: join(source, '..') }
    await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm', ...options })
    const { requests, values } = await release('v1', 'fetching', outfile)
    assert.ok(requests > 0)
    assert.deepEqual((await release('v2', 'fetching', outfile)).values, values)
  })
}
