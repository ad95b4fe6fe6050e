// One actor: its state, its history, its line and its reminders.
import { Acts, call, PauseButton, remind } from '../acts.js'
import { changed, invocationLink, link, parameters, query } from '../address.js'
import { now, request, useLive } from '../api.js'
import { attempt, Dialog, open } from '../dialog.js'
import { Field } from '../form.js'
import { clock, duration, many, number, time } from '../format.js'
import { Act, ActorLink, html, Screen, Status, Table, useSteady } from '../parts.js'
import { State } from './state.js'
import { HolderStatus } from './waits.js'

const purge = ({ path, type, actor }) => attempt(async () => {
  const dry = await request('POST', 'invocations:cancel', { body: { filter: { type, id: actor }, dry_run: true } })
  const submit = () => request('DELETE', path).then(() => `Purged ${type}/${actor}.`)
  open(html`<${Dialog} title="Purge ${type}/${actor}?" verb="Purge" submit=${submit}>
    <p>This deletes its state, reminders and subscriptions, and cancels ${many(dry.value.items.length, 'invocation')}. It cannot be undone.</p>
    <${Field} label="Type the word purge" required pattern="purge" />
  <//>`)
})

function Sentence({ actor, history: { paused, pending, parked, line: [first] = [] }, holder }) {
  const method = first && html`<a href=${invocationLink(first.id)}>${first.method}</a>`
  const verb = { retrying: 'keeps trying', parked: 'is held by the parked', no_host: 'has no host for' }[holder?.state] ?? 'runs'
  const doing = paused ? 'is paused' : first ? html`${verb} ${method}` : parked ? `has ${many(parked, 'parked call')}` : 'has nothing to do'
  const inLine = paused ? pending : pending - 1
  return html`${actor} ${doing}${inLine > 0 && `, with ${many(inLine, 'call')} in line`}.${' '}
    ${holder?.actor && holder.held > inLine && html`<em>In all <a href=${link('waits')}>${many(holder.held, 'call waits', 'calls wait')}</a> for it.</em>`}`
}

function History({ history: { steps, partial } }) {
  const [rows] = useSteady(steps, s => `${s.id} ${s.step}`)
  return html`
    <section>
      <h2>History${partial && html`<a class="end third" href=${changed({ all: 'true' })}>look further back</a>`}</h2>
      ${!rows.length ? html`<p class="second">No call has ended here in the ${partial && 'newest part of the '}journal.</p>` : html`
        <${Table} columns=${['Ended', 'Status', 'Method', ['Asked by', 'wide'], ['Wrote', 'wide'], ['in line', 'right'], ['ran', 'right']]}>
          ${rows.map(s => html`<tr key="${s.id} ${s.step}">
            <td class="second">${clock(s.ended)}</td>
            <td><${Status} of=${s.status} /></td>
            <td><a class="row medium" href=${invocationLink(s.id)}>${s.method}</a>${s.attempts > 1 && html`<span class="third"> ${s.attempts} tries</span>`}</td>
            <td class="wide">${s.caller?.type ? html`<${ActorLink} of=${s.caller} />` : s.person ?? html`<span class="third">–</span>`}</td>
            <td class="grow wide third">${s.error ?? s.wrote?.join(', ')}</td>
            <td class="right second">${duration(time(s.began ?? s.ended) - time(s.sent))}</td>
            <td class="right">${duration(time(s.ended) - time(s.began))}</td>
          </tr>`)}
        <//>`}
    </section>`
}

function Side({ owner, holder, history: { at, pending, parked, line = [] } }) {
  const [reminders] = useLive(owner.path + '/reminders', { every: 10 })
  const own = { type: owner.type, id: owner.actor }
  return html`
    <div class="side">
      <h2>The line${holder && html`<${HolderStatus} of=${holder} />`}</h2>
      ${holder?.error && html`<p class="why">${holder.error}</p>`}
      ${line.map(c => html`<p class="spread">
        <a href=${invocationLink(c.id)}>${c.method} ${c.for && html`<span class="third">for ${c.for}</span>`}</a>
        <span class="second">${duration(time(at) - time(c.since))}</span>
      </p>`)}
      ${pending > line.length && html`<a class="third" href=${link('invocations', { ...own, status: 'queued', order: 'oldest' })}>and ${number(pending - line.length)} more</a>`}
      ${!pending && html`<p class="second">It is empty.</p>`}
      ${parked > 0 && html`<section>
        <h2><a class="plum" href=${link('invocations', { ...own, status: 'parked' })}>${number(parked)} parked</a></h2>
        <${Acts} on=${{ filter: { ...own, status: 'parked' } }} />
      </section>`}
      <section>
        <h2>Reminders<${Act} look="end" onClick=${() => remind(owner)}>Add…<//></h2>
        ${reminders?.items.slice(0, 20).map(r => html`<p class="spread">
          <a href=${link('schedules', own)}>${r.name} <span class="third">${r.method}</span></a>
          <span class="second">${r.paused ? 'paused' : 'in ' + duration(time(r.next) - now())}</span>
        </p>`)}
        ${reminders?.items.length === 0 && html`<p class="second">It has none.</p>`}
      </section>
      <section class="buttons">${['invocations', 'questions', 'events'].map(s => html`<a class="button quiet" href=${link(s, own)}>Its ${s}</a>`)}</section>
    </div>`
}

export function Actor({ names: [rawType, rawID = ''] }) {
  // An id may have any bytes. Requests use it as it is in the address; for people it is decoded leniently.
  const [type, actor] = [rawType, rawID].map(raw => new URLSearchParams('x=' + raw.replace(/[+&]/g, encodeURIComponent)).get('x'))
  const path = `actors/${rawType}/${rawID}`
  const [history, error] = useLive(path + '/history' + query({ all: parameters().all }), { stale: 3 })
  const [waits] = useLive(history?.pending > 0 && 'waits', { stale: 0 })
  const frame = { title: actor, above: html`<a href=${link('actors', { type })}>${type}</a>`, error }
  if (!history) return html`<${Screen} ...${frame} />`
  const holder = waits?.holders.find(h => h.type === type && h.state !== 'question' && (h.actor === actor || h.missing === type))
  const owner = { path, type, actor, writers: history.writers, busy: history.pending > 0 && !history.paused }
  const tools = html`<div class="buttons">
    <${Act} look="main" onClick=${() => call({ type, actor })}>Call…<//>
    <${PauseButton} path=${path} paused=${history.paused} />
    <${Act} onClick=${() => purge(owner)}>Purge…<//>
  </div>`
  return html`
    <${Screen} ...${frame} tools=${tools} say=${html`<${Sentence} actor=${actor} history=${history} holder=${holder} />`}>
      <div class="split">
        <div><h2>State</h2><${State} owner=${owner} /><${History} history=${history} /></div>
        <${Side} owner=${owner} holder=${holder} history=${history} />
      </div>
    <//>`
}
