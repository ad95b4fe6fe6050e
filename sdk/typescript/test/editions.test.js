// Open runs go from edition 2 to edition 3 and back, and a bundle only warns.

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

async function release(edition, id, file = source) {
  const { stdout } = await promisify(execFile)(process.execPath, [file, edition, join(dir, 'data'), id], { timeout: 120_000 })
  return JSON.parse(stdout)
}

test('a run from edition 2 keeps the clock of the machine, and its fetch', async () => {
  const seen = [await release(2, 'fetching'), await release(3, 'fetching'), await release(2, 'fetching')]
  assert.equal(new Set(seen.flatMap(({ values }) => values)).size, 12)
  assert.ok(seen.every(({ requests }) => requests > 0))
})

test('a run from edition 3 keeps its values on edition 2', async () => {
  const { values } = await release(3, 'saving')
  for (const edition of [2, 3]) assert.deepEqual((await release(edition, 'saving')).values, values)
})

const withoutPawl = { name: 'without pawl', setup: b => b.onResolve({ filter: /^pawl$/ }, () => ({ path: new URL('../dist/index.js', import.meta.url).href, external: true })) }
const bundles = { 'with Pawl': {}, 'without Pawl': { plugins: [withoutPawl] }, minified: { plugins: [withoutPawl], minify: true } }

for (const [kind, options] of Object.entries(bundles)) {
  test(`a bundle only warns: ${kind}`, async () => {
    const outfile = join(dir, 'bundle.mjs')
    const stdin = { contents: "import './release.js'; export { default } from 'p-queue'", resolveDir: join(source, '..') }
    await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm', ...options })
    const { requests, warnings } = await release(3, 'fetching', outfile)
    assert.ok(requests > 0)
    assert.equal(warnings.filter(line => line.includes('in a bundle')).length, 1)
  })
}
