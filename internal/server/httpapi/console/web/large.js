// Values of which a document has only {size, head}. The rest is fetched on request.
import { useState } from 'preact/hooks'
import { request, root, seesPayloads } from './api.js'
import { bytes } from './format.js'
import { html, Json, Short } from './parts.js'

/** The largest value that the page loads, to show or to edit it. */
export const mostLoaded = 4 << 20

/** Returns the {size, head} of a step, an action or an answer; undefined if it has its result. */
export const largeResult = ({ size, head }) => (size ? { size, head } : undefined)

/** A value in one line, or else the size and the beginning of a large one. */
export const Brief = ({ of, large }) =>
  large ? html`<span class="tag">${bytes(large.size)}</span>${large.head && large.head + '…'}` : html`<${Short} of=${of} />`

/** Shows a value. A large one has buttons for the whole of it, which is at `path` below /v1. */
export const Whole = ({ large, path, ...rest }) =>
  large && seesPayloads() ? html`<${Large} key=${path + large.size + large.head} of=${large} path=${path} />` : html`<${Json} ...${rest} />`

function Large({ of, path }) {
  const [loaded, setLoaded] = useState(null)
  const [error, setError] = useState(null)
  const load = () => request('GET', path).then(({ value, text }) => setLoaded(value === undefined ? text : JSON.stringify(value, null, 2)), setError)
  return html`<div class="abridged">
    ${(loaded ?? of.head) && html`<pre tabindex="0">${loaded ?? of.head + '…'}</pre>`}
    <div class="buttons">
      <span class="tag">${bytes(of.size)}</span>
      ${of.size <= mostLoaded && loaded === null && html`<button type="button" class="button" onClick=${load}>Show all</button>`}
      <${Download} path=${path} onError=${setError} />
    </div>
    ${error && html`<p class="red" role="alert">${error.message}</p>`}
  </div>`
}

/** Saves a value as a file. A plain link would save the error if the value is no longer kept. */
export function Download({ path, onError }) {
  const [state, setState] = useState({})
  async function save() {
    setState({ isBusy: true })
    try {
      const response = await fetch(root + path, { cache: 'no-store' })
      if (!response.ok) throw new Error((await response.json().catch(() => ({}))).detail ?? response.statusText)
      const file = await response.blob()
      const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(file), download: file.type.includes('json') ? 'value.json' : 'value' })
      link.click()
      setTimeout(() => URL.revokeObjectURL(link.href), 60000)
      setState({})
    } catch (error) {
      setState({ error })
      onError?.(error)
    }
  }
  return html`<button type="button" class="button" disabled=${state.isBusy} onClick=${save}>Download</button>
    ${!onError && state.error && html` <span class="red" role="alert">${state.error.message}</span>`}`
}
