// The choice of the actions that begin without their saved progress, as after a provider has lost a job.
import { useLive } from './api.js'
import { Check } from './form.js'
import { html } from './parts.js'

const prefix = 'clear progress '

/** Shows a box for each action of the run `id` that has saved progress. `onChange` gets the action's name, and whether it is chosen. */
export function ClearProgress({ id, onChange }) {
  const [run] = useLive(id && `invocations/${id}/steps`, { every: 3600, stale: 0 })
  return run?.steps.filter(s => s.progress !== undefined).map(s => html`
    <${Check} key=${s.name} name=${prefix + s.name} onChange=${event => onChange?.(s.name, event.target.checked)}
      label="Clear the saved progress of ${s.name}, so that the action starts over with the same idempotency key" />`)
}

/** Returns the part of a request's body for the values of a dialog with those boxes. */
export function clearing(values) {
  const names = Object.keys(values).filter(name => name.startsWith(prefix)).map(name => name.slice(prefix.length))
  return names.length ? { clear_progress: names } : {}
}
