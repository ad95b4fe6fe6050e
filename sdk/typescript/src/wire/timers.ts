// The real timers. A test runner may replace the global ones with fakes, under which no message would reach the engine.

import * as timers from 'node:timers'

export const { clearImmediate, clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } = timers

export const nextTick: typeof process.nextTick = process.nextTick
