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
const release = async (file, data, option = '', id = 'all') => JSON.parse(await output(process.execPath, file, data, id, option))

const operator = write('operator.mjs', `
  import { execFileSync } from 'node:child_process'
  import { close, connect, serve } from 'pawl'
  connect({ engine: process.argv[2] })
  await serve()
  execFileSync(process.env.PAWL_BIN, ['problems', '--engine', process.argv[2], '-o', 'json'], { stdio: 'inherit' })
  await close()`)

async function problemsOf(data) {
  const { items } = JSON.parse(await output(process.execPath, operator, data))
  return items.map(p => `${p.count} ${p.type} ${p.report?.code}`)
}

test('a package that defines a workflow is the application, and so is a library for dates', async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data), await release(deployed, data)]
  assert.deepEqual([replayed.own, replayed.dayjs, replayed.warnings], [first.own, first.now, []])
  assert.ok(replayed.tracer > first.now)
})

test('runClock gives all libraries the time of the run, which keeps it without the option', async () => {
  const data = newEngine()
  for (const seen of [await release(deployed, data, 'runClock'), await release(deployed, data)]) assert.deepEqual([seen.tracer, seen.isDate], [seen.now, true])
})

test('runClock changes no clock of an open run', async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data), await release(source, data, 'runClock')]
  assert.deepEqual([replayed.own, replayed.dayjs], [first.own, first.now])
  assert.ok(replayed.tracer > first.now)
})

for (const [kind, bundle] of Object.entries(bundles)) {
  test(`runClock makes a bundle repeatable: ${kind}`, async () => {
    const data = newEngine()
    const [first, replayed] = [await release(bundle, data, 'runClock'), await release(bundle, data, 'runClock')]
    assert.deepEqual(replayed, first)
    assert.deepEqual([first.own[0], first.dayjs, first.tracer, first.moved, first.isDate, first.warnings], [first.now, first.now, first.now, true, true, []])
    assert.deepEqual(await problemsOf(data), [])
  })

  test(`without runClock, a bundle that reads the clock is reported once: ${kind}`, async () => {
    const data = newEngine()
    assert.deepEqual((await release(bundle, data, '', 'converting')).warnings, [])
    assert.deepEqual(await problemsOf(data), [])
    assert.match((await release(bundle, data, '', 'constructing')).warnings.join(), /in a bundle.*runClock/)
    assert.deepEqual(await problemsOf(data), ['1 flow machine_clock'])
    await release(bundle, data)
    assert.deepEqual(await problemsOf(data), ['1 flow machine_clock'])
  })
}

test('an open run keeps its values when a release bundles its code', async () => {
  const data = newEngine()
  const [first, replayed] = [await release(source, data), await release(bundles['with Pawl'], data)]
  assert.deepEqual([replayed.own, replayed.dayjs], [first.own, first.now])
})

// Such a run has no record of its clock, just as the runs of a release of Pawl without runClock.
test("a run that has begun on the machine's clock keeps that clock, with a warning", async () => {
  const data = newEngine()
  const first = await release(bundles['without Pawl'], data)
  for (const file of [bundles['without Pawl'], deployed]) {
    const { own, dayjs, warnings } = await release(file, data, 'runClock')
    assert.ok(own[0] > first.own[0] && dayjs > first.dayjs)
    assert.match(warnings.join(), /began on the machine's clock/)
  }
})
