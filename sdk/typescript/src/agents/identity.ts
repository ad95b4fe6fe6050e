// The input of the run of an agent, by which a workflow finds the records of that run.

import { comparable, isData } from '../values/data.js'
import { textOf } from '../wire/marks.js'
import { digestOf } from './memory.js'

/** @internal */
export interface Identity {
  /** The settings that tell agents apart. A setting that is not data is left out. */
  agent: unknown[]
  prompt: unknown
}

const shownLength = 60

/** @internal Returns the input of the op agent_run. */
export function inputOf({ agent, prompt }: Identity): object {
  const settings = agent.map(setting => (setting !== undefined && isData(setting) ? textOf(comparable('the agent', setting)) : null))
  const messages: unknown[] = Array.isArray(prompt) ? prompt : [{ role: 'user', content: prompt }]
  const texts = messages.filter(message => (message as { role?: string }).role === 'user').map(message => JSON.stringify((message as { content?: unknown }).content) ?? '')
  const continues = (messages.at(-1) as { role?: string } | undefined)?.role === 'tool'
  return { agent: digestOf(settings.join('\n')), prompt: digestOf(texts.join('\n')), shown: texts.at(-1)?.slice(0, shownLength), continues }
}
