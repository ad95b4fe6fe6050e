// The versions of the Vercel AI SDK with which its adapter is tested.

import { versionOf } from '../wire/home.js'
import { logOnce } from '../wire/logging.js'

const tested: readonly string[] = ['6.0.347', '7.1.27']

/** @internal */
export function warnIfUntested(): void {
  const found = versionOf('ai')
  if (!found || tested.includes(found)) return
  const nearest = tested.find(version => parseInt(version) === parseInt(found)) ?? tested.at(-1)
  logOnce('warn', `Pawl's adapter is tested with ai ${tested.join(' and ')}, but you have ${found}: install ai@${nearest}, or test your agents with explore of pawl/testing`)
}
