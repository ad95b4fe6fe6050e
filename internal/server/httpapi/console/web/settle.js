// The dialogs in which an operator enters the outcome of an action in doubt.
import { useState } from 'preact/hooks'
import { now, request } from './api.js'
import { Dialog, open } from './dialog.js'
import { Field, valueOf } from './form.js'
import { duration, time } from './format.js'
import { Act, html } from './parts.js'

const findings = {
  happened: {
    label: 'It has happened',
    effect: 'The code gets this result, if it decodes as the result type of the action. The action keeps its undo.',
    fields: () => html`<label>Result, as JSON (null if the action has none)<textarea name="json" required spellcheck=${false} rows="3" /></label>`,
    body: fields => ({ value: valueOf(fields) }),
  },
  missing: { label: 'It has not happened', effect: 'Pawl retries the action with a new idempotency key. Make sure that no request is still on its way.', body: () => ({ new_key: true }) },
  refused: {
    label: 'It was refused',
    effect: 'The provider rejected the action. The code gets this error, and the undo of the action never runs.',
    fields: () => html`<${Field} label="Code, or the name of the class" name="code" required /><${Field} label="Message" name="message" required />
      <${Field} label="Fields of the error, as JSON, if it has any" name="json" />`,
    body: ({ code, message, ...fields }) => ({ error: { code: code.trim(), message, detail: valueOf(fields) } }),
  },
}

const inquiry = doubt => (doubt.at_most_once
  ? 'It must happen at most once, so a resume does not try it again. Look for its effect at the provider, which may not know the key'
  : 'Ask its provider about the idempotency key')

const settle = async (id, body) => (await request('POST', `invocations/${id}/settle`, { body })).value

export function Settlement({ id, doubts }) {
  const [doubt, setDoubt] = useState(doubts.find(d => d.rejected) ?? doubts.find(d => !d.settled && !d.unaccepted) ?? doubts[0])
  const [chosen, choose] = useState('')
  const finding = findings[doubt.settled ? 'happened' : chosen]
  async function submit(fields) {
    const answer = await settle(id, { step: doubt.step, seen: doubt.seen, ...finding.body(fields) })
    const after = answer?.doubts?.find(d => d.key === doubt.key)
    if (after?.rejected) return setDoubt(after)
    return after?.unaccepted ? `Recorded the settlement of ${doubt.step}. The code has not examined it yet.` : `Settled ${doubt.step}.`
  }
  return html`
    <${Dialog} title="What has become of ${doubt.step}?" verb="Settle" submit=${submit} waits=${!finding}>
      ${doubts.length > 1 && html`<label>Action<select value=${doubt.step} onChange=${event => setDoubt(doubts[event.target.selectedIndex])}>
        ${doubts.map(d => html`<option value=${d.step}>${d.step}</option>`)}</select></label>`}
      ${doubt.settled ? html`<p>The action is settled as having happened. You can replace its result.</p>` : html`
        <p>${inquiry(doubt)} <code>${doubt.key}</code>${doubt.since && `, first sent up to ${duration(now() - time(doubt.since))} ago`}.</p>
        ${Object.entries(findings).map(([name, { label }]) => html`
          <label class="check"><input type="radio" name="finding" checked=${name === chosen} onChange=${() => choose(name)} />${label}</label>`)}`}
      ${finding && html`<div key=${chosen}>${finding.fields?.()}<p class="second">${finding.effect}</p></div>`}
      ${doubt.rejected && html`<p class="red" role="alert">The code has rejected the last settlement: ${doubt.rejected}.</p>`}
    <//>`
}

/** Parks an invocation that retries, since a further try could change what the operator finds at the provider. */
function Hold({ id }) {
  async function submit() {
    const { status, doubts } = await settle(id, {})
    if (!doubts) throw new Error(`It is ${status}, with nothing to settle. If an attempt is still running, repeat this when the attempt has ended.`)
    open(html`<${Settlement} id=${id} doubts=${doubts} />`)
  }
  return html`<${Dialog} title="Stop the retries?" verb="Park" submit=${submit}><p>The invocation stays parked until you settle or resume it.</p><//>`
}

/** The button for one invocation, if it has an action in doubt. */
export const SettleButton = ({ of: { id, status, action, doubts, advice } }) => (doubts || (status === 'retrying' && action)) && html`
  <${Act} look=${advice?.act === 'settle' ? 'main' : ''} onClick=${() => open(doubts ? html`<${Settlement} id=${id} doubts=${doubts} />` : html`<${Hold} id=${id} />`)}>Settle…<//>`
