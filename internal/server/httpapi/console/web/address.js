// The address holds all that a view depends on, so that Back and links work.
import { signal } from '@preact/signals'

/** The path of the console, which ends with /ui/. */
export const base = new URL('.', import.meta.url).pathname
export const address = signal(new URL(location.href))
export const segment = encodeURIComponent

/** Returns "?a=1" for the parameters that have a value, or "". */
export function query(parameters = {}) {
  const text = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)))
  return text && '?' + text
}

export const link = (screen, parameters) => base + screen + query(parameters)
export const actorPath = (type, id) => `actors/${segment(type)}/${segment(id)}`
export const invocationLink = id => link('invocations/' + id)
export const parameters = () => Object.fromEntries(address.value.searchParams)
export const pick = (from, names) => Object.fromEntries(names.filter(n => from[n]).map(n => [n, from[n]]))

/** Returns the present address with some parameters changed. */
export const changed = changes => address.value.pathname + query({ ...parameters(), ...changes })

export function go(to, { replace, stay } = {}) {
  const from = location.pathname
  history[replace ? 'replaceState' : 'pushState'](null, '', to)
  address.value = new URL(location.href)
  if (from !== location.pathname && !stay) scrollTo(0, 0)
}

addEventListener('popstate', () => (address.value = new URL(location.href)))
addEventListener('click', event => {
  const a = event.target.closest('a')
  if (!a?.getAttribute('href').startsWith(base) || event.metaKey || event.ctrlKey || event.shiftKey) return
  event.preventDefault()
  go(a.getAttribute('href'), { stay: 'stay' in a.dataset })
})
