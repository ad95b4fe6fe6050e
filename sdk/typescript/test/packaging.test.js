// The clock of a workflow in node_modules and in bundles, and of the runs that are open while that changes.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build } from 'esbuild'

const project = mkdtempSync(join(tmpdir(), 'pawl'))
after(() => rmSync(project, { recursive: true }))

function write(name, text) {
  mkdirSync(dirname(join(project, name)), { recursive: true })
  writeFileSync(join(project, name), text)
  return join(project, name)
}

const program = readFileSync(new URL('packaged.js', import.meta.url))
const source = write('app.mjs', program)
const deployed = write('node_modules/.pnpm/flows@1/node_modules/@shop/flows/app.mjs', program)
write('node_modules/dayjs/index.js', 'module.exports = () => +new Date()')
write('node_modules/tracer/index.js', 'exports.now = () => +new Date()\nexports.isDate = value => value.constructor === Date')
symlinkSync(fileURLToPath(new URL('..', import.meta.url)), join(project, 'node_modules/pawl'), 'junction')

async function bundled(name, options) {
  await build({ entryPoints: [source], outfile: join(project, name), bundle: true, platform: 'node', format: 'esm', ...options })
  return join(project, name)
}

const bundles = {
  'with Pawl': await bundled('whole.mjs', { minify: true, keepNames: true }),
  'without Pawl': await bundled('part.cjs', { external: ['pawl'], format: 'cjs' }),
  'in node_modules': await bundled('node_modules/shop/app.mjs', { external: ['pawl'] }),
}

let engines = 0
const newEngine = () => join(project, `data${++engines}`)
const output = async (...command) => (await promisify(execFile)(command[0], command.slice(1), { timeout: 120_000 })).stdout
const release = async (file, data, clock = '') => JSON.parse(await output(process.execPath, file, data, clock))

test('a package that defines a workflow is the application, and all libraries have the time of the run', async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data), await release(deployed, data)]
  assert.deepEqual([replayed.own, replayed.dayjs, replayed.tracer, replayed.isDate, replayed.warnings], [first.own, first.now, first.now, true, []])
})

for (const [kind, bundle] of Object.entries(bundles)) {
  test(`a bundle is repeatable: ${kind}`, async () => {
    const data = newEngine()
    const [first, replayed] = [await release(bundle, data), await release(bundle, data)]
    assert.deepEqual(replayed, first)
    assert.deepEqual([first.own[0], first.dayjs, first.tracer, first.moved, first.isDate, first.warnings], [first.now, first.now, first.now, true, true, []])
  })
}

test("an open run whose libraries have had the machine's clock keeps it there", async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data, "the run's clock in packages"), await release(source, data)]
  assert.deepEqual([replayed.own, replayed.dayjs], [first.own, first.now])
  assert.ok(replayed.tracer > first.now)
})

test('an open run keeps its values when a release bundles its code', async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data), await release(bundles['with Pawl'], data)]
  assert.deepEqual([replayed.own, replayed.dayjs], [first.own, first.now])
})

test("a run that has begun on the machine's clock keeps that clock, with a warning", async () => {
  const data = newEngine()
  const first = await release(bundles['without Pawl'], data, 'no record of a clock')
  for (const file of [bundles['without Pawl'], deployed]) {
    const { own, dayjs, warnings } = await release(file, data)
    assert.ok(own[0] > first.own[0] && dayjs > first.dayjs)
    assert.match(warnings.join(), /began on the machine's clock/)
  }
})
