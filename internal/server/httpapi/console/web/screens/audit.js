// The audit trail: the acts of operators, the newest first.
import { changed, invocationLink, parameters, pick, query } from '../address.js'
import { useLive } from '../api.js'
import { Dialog, open } from '../dialog.js'
import { clock, many, number } from '../format.js'
import { Empty, Facts, Filter, html, Pages, Screen, Status, Table } from '../parts.js'

const names = ['person', 'action', 'type', 'id', 'status', 'since', 'until']
const looks = { done: 'done', accepted: 'done', failed: 'failed', partial: 'no_host', unknown: 'question' }

function objectName(o) {
  if (o.erased) return `${o.type}/(erased ${o.erased.slice(0, 8)})`
  return o.id ? `${o.type}/${o.id}` : o.invocation ?? o.type
}

/** The name of an actor leads to all acts on it. */
const ObjectLink = ({ of: o }) => (o.id
  ? html`<a class="name" href=${changed({ type: o.type, id: o.id, cursor: '' })}>${objectName(o)}</a>`
  : html`<span class="name">${objectName(o)}</span>`)

const Person = ({ of: a }) => html`${a.person ?? 'no name'}${a.person && !a.verified && html` <span class="third">unverified</span>`}`
const Outcome = ({ of: a }) => html`<${Status} of=${looks[a.status] ?? 'question'}>${a.status}${a.code && ': ' + a.code}<//>`
const countOf = a => (a.objects?.length ?? 0) + (a.more ?? 0)

function show(a) {
  open(html`<${Dialog} title="${a.action} at ${clock(a.time)}">
    <${Facts} of=${[
      ['Person', html`<${Person} of=${a} />`],
      ['From', [a.via, a.address, a.direct && 'straight to the data'].filter(Boolean).join(', ')],
      ['Time', a.time],
      ['Status', html`<${Outcome} of=${a} />`],
      ['Outcome', !a.ended && 'None is recorded. The command is still running, or its process ended. It may or may not have taken effect.'],
      ...Object.entries(a.details ?? {}),
    ]} />
    ${a.objects && html`<${Table} columns=${['Object', 'Invocation', 'Refused']}>
      ${a.objects.map(o => html`<tr>
        <td><span class="name">${objectName(o)}</span></td>
        <td>${o.invocation && html`<a class="name" href=${invocationLink(o.invocation)}>${o.invocation}</a>`}</td>
        <td class="grow red">${o.refused}</td>
      </tr>`)}
    <//>`}
    ${a.more > 0 && html`<p class="second">The trail has no room for ${many(a.more, 'further object')} of this command.</p>`}
  <//>`)
}

export function Audit() {
  const [page, error] = useLive('audit' + query({ ...pick(parameters(), [...names, 'cursor']), limit: 50 }), { every: 10 })
  const rows = page?.items ?? []
  const unknown = rows.filter(a => a.status === 'unknown').length
  const say = page && (rows.length
    ? html`${many(rows.length, 'command is', 'commands are')} listed, the newest first.${' '}
      ${unknown > 0 && html`<em>${many(unknown, 'outcome is', 'outcomes are')} unknown.</em>`}`
    : 'No command is listed.')
  return html`
    <${Screen} title="Audit trail" say=${say} error=${error}>
      <${Filter} names=${names} example="person:alice  action:cancel  type:Order  id:17  since:7d" />
      ${rows.length > 0 && html`
        <${Table} class="stack" columns=${['Time', 'Person', 'Action', 'Object', 'Status', ['Details', 'wide'], '']}>
          ${rows.map(a => html`<tr key=${a.id}>
            <td class="second">${clock(a.time)}</td>
            <td><${Person} of=${a} /></td>
            <td class="medium">${a.action}</td>
            <td>${a.objects && html`<${ObjectLink} of=${a.objects[0]} />`}${countOf(a) > 1 && html` <span class="second">and ${number(countOf(a) - 1)} more</span>`}</td>
            <td><${Outcome} of=${a} /></td>
            <td class="grow wide second">${Object.entries(a.details ?? {}).map(([name, value]) => html`<span class="third">${name}</span> ${value} `)}</td>
            <td><button type="button" class="button row" onClick=${() => show(a)}>Show…</button></td>
          </tr>`)}
        <//>`}
      ${page && !rows.length && html`<${Empty} title="The commands of operators appear here" command="pawl audit">
        Each cancellation, resume, purge or edit is kept with its person, its time and its outcome.<//>`}
      <${Pages} next=${page?.next} />
    <//>`
}
