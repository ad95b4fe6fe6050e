// The dialogs in which an operator enters the outcome of an action in doubt.
import { useState } from 'preact/hooks'
import { now, request } from './api.js'
import { Dialog, open } from './dialog.js'
import { Field, ValueFields, valueOf } from './form.js'
import { duration, time } from './format.js'
import { Act, html } from './parts.js'

const findings = {
  happened: {
    label: 'It has happened',
    effect: 'The code gets this result. The action keeps its undo.',
    fields: () => html`<${ValueFields} label="Result" value=${null} />`,
    body: fields => ({ value: valueOf(fields) ?? null }),
  },
  missing: { label: 'It has not happened', effect: 'The action is tried with a new key. Make sure that no request is still on its way.', body: () => ({ new_key: true }) },
  refused: {
    label: 'It was refused',
    effect: 'The code gets this error. The undo of the action is dropped.',
    fields: () => html`<${Field} label="Code, or the name of the class" name="code" required /><${Field} label="Message" name="message" required />`,
    body: ({ code, message }) => ({ error: { code, message } }),
  },
}

const inquiry = doubt => (doubt.at_most_once
  ? 'It must happen at most once, so a resume does not try it again. Look for its effect at the provider, which may not know the key'
  : 'Ask its provider about the idempotency key')

const settle = async (id, body) => (await request('POST', `invocations/${id}/settle`, { body })).value

function Settlement({ id, doubts }) {
  const [doubt, setDoubt] = useState(doubts.find(d => !d.settled) ?? doubts[0])
  const [chosen, choose] = useState('')
  const finding = findings[doubt.settled ? 'happened' : chosen]
  const submit = fields => settle(id, { step: doubt.step, seen: doubt.seen, ...finding.body(fields) }).then(() => `Settled ${doubt.step}.`)
  return html`
    <${Dialog} title="What has become of ${doubt.step}?" verb="Settle" submit=${submit} waits=${!finding}>
      ${doubts.length > 1 && html`<label>Action<select value=${doubt.step} onChange=${event => setDoubt(doubts[event.target.selectedIndex])}>
        ${doubts.map(d => html`<option value=${d.step}>${d.step}</option>`)}</select></label>`}
      ${doubt.settled ? html`<p>The action is settled as having happened. You can correct its result.</p>` : html`
        <p>${inquiry(doubt)} <code>${doubt.key}</code>${doubt.since && `, first sent up to ${duration(now() - time(doubt.since))} ago`}.</p>
        ${Object.entries(findings).map(([name, { label }]) => html`
          <label class="check"><input type="radio" name="finding" checked=${name === chosen} onChange=${() => choose(name)} />${label}</label>`)}`}
      ${finding && html`<div key=${chosen}>${finding.fields?.()}<p class="second">${finding.effect}</p></div>`}
    <//>`
}

/** Parks an invocation that retries, since a further try could change what the operator finds at the provider. */
function Hold({ id }) {
  async function submit() {
    const { status, doubts } = await settle(id, {})
    if (!doubts) throw new Error(`It is ${status}, with nothing to settle. If a try is still running, repeat this when the try has ended.`)
    open(html`<${Settlement} id=${id} doubts=${doubts} />`)
  }
  return html`<${Dialog} title="Stop the tries?" verb="Park" submit=${submit}><p>The invocation stays parked until you settle or resume it.</p><//>`
}

/** The button for one invocation, if it has an action in doubt. */
export const SettleButton = ({ of: { id, status, action, doubts, advice } }) => (doubts || (status === 'retrying' && action)) && html`
  <${Act} look=${advice?.act === 'settle' ? 'main' : ''} onClick=${() => open(doubts ? html`<${Settlement} id=${id} doubts=${doubts} />` : html`<${Hold} id=${id} />`)}>Settle…<//>`
