#!/usr/bin/env node
// Stands in for the engine's program RECORDER_ENGINE, and appends the lines of both directions to the file RECORDER_FILE.

import { spawn } from 'node:child_process'
import { appendFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

function relay(input, output) {
  return createInterface({ input }).on('line', line => {
    appendFileSync(process.env.RECORDER_FILE, `${line}\n`)
    output.write(`${line}\n`)
  })
}

const engine = spawn(process.env.RECORDER_ENGINE, process.argv.slice(2), { stdio: ['pipe', 'pipe', 'inherit'] })
relay(process.stdin, engine.stdin).on('close', () => engine.stdin.end())
relay(engine.stdout, process.stdout)
engine.on('close', () => process.stdin.destroy())
