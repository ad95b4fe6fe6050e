#!/usr/bin/env node
// npx pawl: runs the program of the package for this platform.

import { spawn } from 'node:child_process'
import { binary, noBinary } from './wire/transport.js'

function fail(): never {
  console.error(`pawl: cannot start the engine: ${noBinary}`)
  process.exit(1)
}

const pawl = spawn(binary() ?? fail(), process.argv.slice(2), { stdio: 'inherit' })
process.on('SIGINT', () => {}) // the terminal sends it to the program too
process.on('SIGTERM', () => pawl.kill('SIGTERM'))
pawl.on('error', fail).on('exit', code => process.exit(code ?? 1))
