// The state of an actor: each value with the call that wrote it, and its editor.
import { useEffect, useRef, useState } from 'preact/hooks'
import { changed, go, invocationLink, parameters, query, segment } from '../address.js'
import { mayAct, request, seesPayloads, useLive } from '../api.js'
import { submitOnCtrlEnter } from '../dialog.js'
import { clock, many } from '../format.js'
import { Brief, Download, mostLoaded } from '../large.js'
import { methodName } from '../names.js'
import { cut, html, Table } from '../parts.js'

/** Reads a value with its tag. A value that does not exist has none. */
async function read(path) {
  try {
    const { value, text, headers } = await request('GET', path)
    if (text && value === undefined) throw new Error('This value is not JSON. Change it with pawl state set.')
    return { text: JSON.rawJSON ? JSON.stringify(value, null, 2) ?? '' : text, etag: headers.get('ETag') }
  } catch (error) {
    if (error.status !== 404) throw error
    return { text: '' }
  }
}

/** Pauses an actor, waits until none of its methods runs, does the work, and lets the actor continue. */
async function whilePaused({ path, type, actor }, work) {
  const running = 'invocations' + query({ type, id: actor, status: 'running,waiting,retrying' })
  await request('POST', path + '/pause')
  try {
    for (let tries = 0; (await request('GET', running)).value.items.some(x => x.began); tries++) {
      if (tries === 40) throw new Error('Nothing was saved: a method still runs after 10 seconds.')
      await new Promise(done => setTimeout(done, 250))
    }
    await work()
  } finally {
    await request('POST', path + '/unpause')
  }
}

function Editor({ owner, path, name }) {
  const field = useRef()
  const [first, setFirst] = useState(null)
  const [theirs, setTheirs] = useState(null) // the value that was written meanwhile
  const [error, setError] = useState(null)
  const leave = () => go(changed({ edit: '', entry: '' }), { replace: true })
  useEffect(() => void read(path).then(setFirst, setError), [path])
  useEffect(() => field.current?.focus(), [first])
  async function save(event) {
    event.preventDefault()
    const { etag } = theirs ?? first
    const text = field.current.value.replace(/("(?:\\.|[^"\\])*")|\s+/g, '$1')
    const put = () => request('PUT', path, { text, headers: etag ? { 'If-Match': etag } : { 'If-None-Match': '*' } })
    try {
      setError(null)
      JSON.parse(field.current.value)
      await (event.submitter?.name === 'pause' ? whilePaused(owner, put) : put())
      leave()
    } catch (error) {
      if (error.status === 412) read(path).then(setTheirs, setError)
      else setError(error)
    }
  }
  return html`
    <form class="editor" onSubmit=${save} onKeyDown=${event => (event.key === 'Escape' ? leave() : submitOnCtrlEnter(event))}>
      ${first && html`<textarea ref=${field} aria-label="Value of ${name}" spellcheck=${false}
        rows=${Math.min(14, first.text.split('\n').length + 1)} defaultValue=${first.text} />`}
      ${theirs && html`<div role="alert">
        <p class="red">Not saved: the value was changed meanwhile. Yours is above; it is now</p>
        <pre tabindex="0">${theirs.text || 'removed'}</pre>
      </div>`}
      ${error && html`<p class="red" role="alert">${error.message}</p>`}
      ${owner.busy && html`<p class="second">The actor is busy, and a running method may write over your value.</p>`}
      <div class="buttons">
        ${first && html`<button class="button main">${theirs ? 'Save mine over it' : 'Save'}</button>`}
        ${first && owner.busy && html`<button class="button" name="pause">Pause, save, resume</button>`}
        <button type="button" class="button quiet" onClick=${leave}>Discard</button>
      </div>
    </form>`
}

const textOf = ({ value, value_large: large }) => (large ? html`<${Brief} large=${large} />` : cut(JSON.stringify(value) ?? '', 400))

function Value({ owner, cell, entry, of }) {
  const present = parameters()
  const inMap = entry !== undefined
  const path = `${owner.path}/state/${segment(cell)}` + (inMap ? '/' + segment(entry) : '')
  const writer = owner.writers.find(w => w.key === cell && w.entry === entry)
  const text = textOf(of)
  const edit = () => go(changed({ edit: cell, entry }), { replace: true })
  return html`<tr>
    <th scope="row" class=${inMap ? 'mono entry' : 'mono'}><span class="name">${entry ?? cell}</span></th>
    <td class="value">
      ${!seesPayloads() ? html`<span class="third">hidden from your role</span>`
        : !mayAct() || of.value_large?.size > mostLoaded ? html`<span class="mono">${text}</span>`
        : present.edit === cell && (present.entry ?? '') === (entry ?? '') ? html`<${Editor} owner=${owner} path=${path} name=${entry ?? cell} />`
        : html`<button class="plain mono row" title="Change" onClick=${edit}>${text}</button>`}
      ${of.value_large && seesPayloads() && html`<p><${Download} path=${path} /></p>`}
    </td>
    <td class="right">
      ${!writer ? html`<span class="third" title="The records that were read do not say">–</span>`
        : html`${writer.id ? html`<a href=${invocationLink(writer.id)}>${methodName(writer.method)}</a>` : writer.person ?? 'an operator'}
          <span class="third wide"> ${clock(writer.time)}</span>`}
    </td>
  </tr>`
}

function MapRows({ owner, cell }) {
  const { map, from } = parameters()
  const paged = map === cell.key
  const [page] = useLive(paged && `${owner.path}/state/${segment(cell.key)}` + query({ from, limit: 20 }))
  const { entries = [], more } = page ?? cell
  const begin = from => go(changed({ map: from && cell.key, from }), { replace: true })
  return html`
    <tr>
      <th scope="row" class="mono">${cell.key}</th>
      <td colspan="2"><div class="buttons third">
        ${!seesPayloads() ? 'a map, hidden from your role' : more || paged ? 'a map' : `a map with ${many(entries.length, 'entry', 'entries')}`}
        ${entries.length + paged > 0 && (more || paged) &&
          html`<input aria-label="First entry of ${cell.key}" placeholder="from entry" onChange=${event => begin(event.target.value)} />`}
        ${paged && html`<button class="button" onClick=${() => begin('')}>First</button>`}
        ${more && entries.length > 0 && html`<button class="button" onClick=${() => begin(entries.at(-1).key + '\0')}>Next</button>`}
      </div></td>
    </tr>
    ${entries.map(e => html`<${Value} key=${e.key} owner=${owner} cell=${cell.key} entry=${e.key} of=${e} />`)}`
}

/** A log shows its newest entries, which cannot be edited. */
function LogRows({ owner, cell }) {
  const { map, from } = parameters()
  const paged = map === cell.key
  const [page] = useLive(paged && seesPayloads() && `${owner.path}/state/${segment(cell.key)}` + query({ from, limit: 20 }))
  const { entries = [] } = page ?? cell
  const { first, next } = cell.log
  const oldest = Number(entries[0]?.key)
  const begin = from => go(changed({ map: from && cell.key, from }), { replace: true })
  return html`
    <tr>
      <th scope="row" class="mono">${cell.key}</th>
      <td colspan="2"><div class="buttons third">
        a log with ${many(next - first, 'entry', 'entries')}${!seesPayloads() && ', hidden from your role'}
        ${oldest > first && html`<button class="button" onClick=${() => begin(Math.max(first, oldest - 20))}>Older</button>`}
        ${paged && html`<button class="button" onClick=${() => begin('')}>Newest</button>`}
      </div></td>
    </tr>
    ${entries.map(e => html`<tr key=${e.key}>
      <th scope="row" class="mono entry">${Number(e.key)}</th>
      <td class="value mono" colspan="2">${textOf(e)}
        ${e.value_large && html`<p><${Download} path="${owner.path}/state/${segment(cell.key)}/${e.key}" /></p>`}</td>
    </tr>`)}`
}

/** `owner` is {path, type, actor, busy, writers}. */
export function State({ owner }) {
  const [state, error] = useLive(owner.path + '/state', { stale: 0 })
  if (!state?.items.length) return html`<p class="second">${error?.message ?? (state && 'It has recorded nothing yet.')}</p>`
  return html`<${Table} class="state" columns=${['Field', 'Value', ['Written by', 'right']]}>
    ${state.items.map(cell => cell.log ? html`<${LogRows} key="log ${cell.key}" owner=${owner} cell=${cell} />` : cell.map
      ? html`<${MapRows} key="map ${cell.key}" owner=${owner} cell=${cell} />`
      : html`<${Value} key=${cell.key} owner=${owner} cell=${cell.key} of=${cell} />`)}
  <//>`
}
