// The one modal dialog, and the notice that follows an act.
import { signal } from '@preact/signals'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { html } from './parts.js'

/** The open Dialog, or null. */
export const dialog = signal(null)
export const notice = signal('')
export const open = element => void (dialog.value = element)

let fading
function tell(text) {
  notice.value = text
  clearTimeout(fading)
  fading = setTimeout(() => (notice.value = ''), 6000)
}

/** Runs an act that needs no question, and shows its text or its error. */
export const attempt = act => act().then(tell, error => tell(error.message))

/**
 * The button `verb` calls `submit` with the values of the named fields. The dialog stays open and
 * shows the error if that throws. It closes, with a notice, if that returns a text. It does nothing while it `waits`.
 */
export function Dialog({ title, verb, submit, waits, wide, children }) {
  const element = useRef()
  const [{ busy, error }, set] = useState({})
  useLayoutEffect(() => element.current.showModal(), [])
  function close() {
    element.current?.close() // returns the focus
    open(null)
  }
  async function send(event) {
    event.preventDefault()
    if (busy || waits || !verb) return
    set({ busy: true })
    try {
      const done = await submit(Object.fromEntries(new FormData(event.target)))
      if (!done) return set({})
      tell(done)
      close()
    } catch (error) {
      set({ error })
    }
  }
  return html`
    <dialog ref=${element} class=${wide ? 'broad' : ''} aria-labelledby="dialog-title" onCancel=${close}>
      <form onSubmit=${send} onKeyDown=${submitOnCtrlEnter}>
        <h2 id="dialog-title">${title}</h2>
        ${children}
        ${error && html`<p class="red" role="alert">${error.message}</p>`}
        <div class="buttons">
          ${verb && html`<button class="button main" aria-disabled=${busy} disabled=${waits}>${verb}</button>`}
          <button type="button" class="button quiet" onClick=${close}>Close</button>
        </div>
      </form>
    </dialog>`
}

export function submitOnCtrlEnter(event) {
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.currentTarget.requestSubmit()
}
