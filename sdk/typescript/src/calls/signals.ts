// The signals that ask this process to shut down. One listener serves all of Pawl, so that it can tell whether the program has its own.

const names = ['SIGTERM', 'SIGINT', 'SIGBREAK'] as const
const streams = new Set<() => void>()
let isTerminated = false // a program may continue after the other signals
let withoutListener = (name: string): void => void process.kill(process.pid, name)

function onSignal(name: string): void {
  isTerminated ||= name === 'SIGTERM'
  for (const end of streams) end()
  if (process.listenerCount(name) === 0) withoutListener(name)
}

/** @internal Calls `exit` at a signal for which the program has no listener. */
export function exitOnSignal(exit: () => void): void {
  withoutListener = exit
  isTerminated = false
  for (const name of names) process.off(name, onSignal).prependOnceListener(name, onSignal)
}

/**
 * @internal Calls `end` at a signal, or at once after SIGTERM: a web server waits for its open responses before the program calls `close`.
 * The result withdraws `end`.
 */
export function endOnSignal(end: () => void): () => void {
  if (isTerminated) end()
  streams.add(end)
  for (const name of names) {
    const listeners = process.listeners(name) // without any, the signal ends the process
    if (listeners.length > 0 && !listeners.includes(onSignal)) process.prependOnceListener(name, onSignal)
  }
  return () => void streams.delete(end)
}
