// The dialog that settles the actions in doubt of a filter: it exports their keys, and reads the filled-in file.
import { useState } from 'preact/hooks'
import { request } from './api.js'
import { attempt, Dialog, open } from './dialog.js'
import { Field } from './form.js'
import { many, number } from './format.js'
import { Act, html } from './parts.js'
import { Settlement } from './settle.js'

const send = async body => (await request('POST', 'invocations:settle', { body })).value

// The states of keys with their words and colours. Those that need attention come first.
const states = [
  ['rejected', 'rejected by the code: fix the file, and choose it again', 'red'],
  ['left_out', 'left out', 'red'],
  ['not_in_doubt', 'not in doubt, and skipped: settled already, ended or unknown', 'amber'],
  ['in_doubt', 'in doubt, without a finding in the file', 'amber'],
  ['recorded', 'recorded, and not yet examined by the code', ''],
  ['planned', 'to settle', ''],
  ['settled', 'settled', ''],
]

const Keys = ({ of }) => states.map(([state, words, colour]) => {
  const keys = of.filter(x => x.state === state)
  return keys.length > 0 && html`
    <div class="findings">
      <p class=${colour}><b>${number(keys.length)}</b> ${words}</p>
      <ul tabindex="0">${keys.map(x => html`
        <li>${x.line && html`<span class="third">line ${x.line} </span>`}<b>${x.of ?? x.key}</b> ${x.step} <span class="second">${[x.finding, x.why].filter(Boolean).join('; ')}</span></li>`)}
      </ul>
    </div>`
})

function download(csv) {
  const href = URL.createObjectURL(new Blob([csv], { type: 'text/csv' }))
  Object.assign(document.createElement('a'), { href, download: 'doubts.csv' }).click()
  URL.revokeObjectURL(href)
}

const largestFile = 3194880 // v1.MostCSV

async function base64Of(file) {
  if (file.size > largestFile) throw new Error('The file has more than 3 MB: divide it, and keep the header in each part.')
  return btoa(Array.from(new Uint8Array(await file.arrayBuffer()), byte => String.fromCharCode(byte)).join(''))
}

function Findings({ listed, then }) {
  const [{ csv, items, error }, set] = useState({})
  const keys = items?.filter(x => x.state === 'planned').map(x => x.key) ?? []
  async function plan({ target: { files: [file] } }) {
    set({})
    try {
      const content = file && await base64Of(file)
      if (file) set({ csv: content, items: (await send({ csv: content, dry_run: true })).items })
    } catch (e) {
      set({ error: e.message })
    }
  }
  async function submit() {
    const after = (await send({ csv, keys })).items
    then?.()
    return after.every(x => x.state === 'settled') ? `Settled ${many(after.length, 'action')}.` : set({ items: after })
  }
  const forgetFile = event => void (event.target.value = '') // else a corrected file of the same name would be no change
  return html`
    <${Dialog} wide title="What has become of ${many(listed.items.length, 'action')}?" verb=${keys.length ? `Settle ${many(keys.length, 'action')}` : 'Settle'} waits=${!keys.length} submit=${submit}>
      <p>Download the idempotency keys, and ask the provider about them. Fill in each finding: <code>happened</code> with a value, <code>not happened</code>, or <code>refused</code> with a code.</p>
      <div class="buttons"><button type="button" class="button" onClick=${() => download(listed.csv)}>Download the keys</button></div>
      <${Field} label="The filled-in file, as CSV" type="file" onClick=${forgetFile} onChange=${plan} />
      ${error && html`<ul class="red" role="alert">${error.split('\n').map(line => html`<li>${line}</li>`)}</ul>`}
      ${items && html`<${Keys} of=${items} />`}
    <//>`
}

/** The button for the parked invocations of a filter. A single action needs no file. */
export function SettleManyButton({ on: { filter }, then, calm }) {
  const begin = () => attempt(async () => {
    const listed = await send({ filter })
    const { items } = listed
    if (!items.length) return 'Nothing is left to settle: their state has changed.'
    open(items.length > 1 ? html`<${Findings} listed=${listed} then=${then} />` : html`<${Settlement} id=${items[0].invocation} doubts=${items} />`)
  })
  return html`<${Act} look=${calm ? '' : 'main'} onClick=${begin}>Settle…<//>`
}
