#!/usr/bin/env node
// npx pawl: runs the program of the package for this platform.

import { spawn } from 'node:child_process'
import { binary, noBinary } from './wire/transport.js'

// The program removes PAWL_LAUNCHED. So if that is set, PAWL_BIN has led back to a launcher, perhaps through a shim.
const isLoop = 'PAWL_LAUNCHED' in process.env
if (isLoop) delete process.env['PAWL_BIN']
process.env['PAWL_LAUNCHED'] = '1'

function fail(): never {
  console.error(`pawl: cannot start the engine: ${isLoop ? 'PAWL_BIN names this launcher: ' : ''}${noBinary}`)
  process.exit(1)
}

const pawl = spawn(binary() ?? fail(), process.argv.slice(2), { stdio: 'inherit' })
process.on('SIGINT', () => {}) // the terminal sends it to the program too
process.on('SIGTERM', () => pawl.kill('SIGTERM'))
pawl.on('error', fail).on('exit', code => process.exit(code ?? 1))
