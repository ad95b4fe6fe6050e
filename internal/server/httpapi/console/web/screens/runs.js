// Runs: a filter, exact counts by status, and repairs of many.
import { useLayoutEffect, useState } from 'preact/hooks'
import { Acts } from '../acts.js'
import { link, parameters, pick, query } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, many, number, sum, time } from '../format.js'
import { Brief } from '../large.js'
import { isOver, plain, runLink, statuses, stepName, workflowLink } from '../names.js'
import { Empty, Filter, html, Pages, Screen, Status, Table, Tabs, useSteady } from '../parts.js'
import { RedoButton } from '../redo.js'
import { Repairs } from './causes.js'

const names = ['prefix', 'type', 'status', 'at', 'label', 'release', 'error', 'cause', 'since', 'until', 'by']

const Row = ({ of, chosen, choose }) => html`
  <tr class=${chosen ? 'chosen' : ''}>
    <td><input type="checkbox" aria-label="Select ${of.type}/${of.actor}" checked=${chosen} onChange=${choose} /></td>
    <td><${Status} of=${of.status} /></td>
    <td><a class="row name medium" href=${runLink(of)}><span class="second">${of.type}/</span>${of.actor}</a></td>
    <td>${of.at?.join(', ')}</td>
    <td class="wide second">${plain(of.last_error || of.why)?.replace(/^action ".*?": /, '') || html`<${Brief} of=${of.value} large=${of.value_large} />`}</td>
    <td class="wide third">${of.release}</td>
    <td class="right wide second">${clock(of.created)}</td>
    <td class="right wide">${of.status !== 'scheduled' && duration(Math.max(0, (time(of.ended) ?? now()) - time(of.due ?? of.created)))}</td>
  </tr>`

/** The buttons that can work for runs with some statuses. */
function Buttons({ on, count, present, at, then, calm }) {
  if (present.length === 1 && ['parked', 'retrying', 'failed'].includes(present[0])) return html`<${Repairs} on=${on} count=${count} status=${present[0]} at=${at} then=${then} calm=${calm} />`
  const offer = [present.includes('parked') && 'resume', present.includes('retrying') && 'retry', !present.every(isOver) && 'cancel'].filter(Boolean)
  const redoable = present.filter(s => ['parked', 'failed', 'waiting', 'retrying', 'done'].includes(s))
  return html`<${Acts} on=${on} count=${count} offer=${offer} then=${then} calm>
    ${redoable.length > 0 && html`<${RedoButton} on=${on.ids ? { ids: on.ids } : { filter: { ...on.filter, status: redoable.join() } }} then=${then} />`}<//>`
}

/** Returns the one step at which all runs are, if there is one. */
function commonStep(runs) {
  const steps = new Set(runs.flatMap(run => run.at?.map(stepName) ?? [undefined]))
  return steps.size === 1 ? [...steps][0] : undefined
}

function Sentence({ count, given: { type, at, status, release, label } }) {
  const one = count === 1
  const verb = { failed: one ? 'has failed' : 'have failed', retrying: one ? 'keeps failing' : 'keep failing' }[status]
    ?? (status ? `${one ? 'is' : 'are'} ${status.includes(',') ? (status.split(',').some(isOver) ? status.replaceAll(',', ' or ') : 'on the way') : status}` : at && (one ? 'is' : 'are'))
  return html`${many(count, 'run')}${type && html` of <a href=${workflowLink(type)}>${type}</a>`}${label && ` with ${label}`}${verb && ` ${verb}`}${at && ` at ${at}`}.${' '}
    ${release && html`<em>${release === 'none' ? 'Their release is not known.' : `${release} started ${one ? 'it' : 'them'}.`}</em>`}`
}

export function Runs() {
  const present = parameters()
  const given = pick(present, names)
  const filter = { ...given, only: 'runs' }
  const path = 'invocations' + query({ ...filter, cursor: present.cursor })
  const [page, error] = useLive(path, { stale: 5 })
  const [counts] = useLive('invocations:count' + query({ ...filter, status: '' }), { stale: 5 })
  const [chosen, setChosen] = useState([])
  const [rows, held] = useSteady(page?.items, x => x.id, chosen.length)
  useLayoutEffect(() => setChosen([]), [path])

  const selected = rows.filter(x => chosen.includes(x.id))
  const flip = id => setChosen(chosen.includes(id) ? chosen.filter(x => x !== id) : [...chosen, id])
  const matching = (given.status?.split(',') ?? statuses).filter(s => counts?.by_status[s])
  const tab = s => [s, html`<${Status} of=${s} /><span class="third">${number(counts?.by_status[s] ?? 0)}</span>`]
  const tools = given.status && matching.length > 0 && html`<${Buttons} on=${{ filter }} count=${sum(matching, s => counts.by_status[s])}
    calm=${rows.some(x => x.advice?.act === 'none')} present=${matching} at=${given.status === 'failed' ? given.at : undefined} />`
  const box = html`<input type="checkbox" aria-label="Select all" checked=${selected.length === rows.length} onChange=${() => setChosen(selected.length ? [] : rows.map(x => x.id))} />`
  return html`
    <${Screen} title="Runs" above=${html`<a href=${link('workflows')}>Workflows</a>`} tools=${tools} error=${error}
      say=${counts && html`<${Sentence} count=${sum(matching, s => counts.by_status[s])} given=${given} />`}>
      <${Filter} names=${names} example="the beginning of an id, or  type:order  at:ship  label:customer=ann  release:v41  error:timeout  since:2h" />
      <${Tabs} name="status" choices=${[['', 'All'], ...statuses.filter(s => counts?.by_status[s] || s === given.status).map(tab)]} />
      ${rows.length > 0 && html`
        <${Table} class="calls runs" columns=${[box, 'Status', 'Run', 'At', [held ? 'Updates are paused while you use the list' : 'Detail', 'wide'], ['Release', 'wide'],
          ['Started', 'right wide'], ['Duration', 'right wide']]}>
          ${rows.map(x => html`<${Row} key=${x.id} of=${x} chosen=${chosen.includes(x.id)} choose=${() => flip(x.id)} />`)}
        <//>`}
      ${page && !rows.length && html`<${Empty} title="No run matches" command="pawl runs ls">
        A run is listed while it is open, and for 7 days after its end, or for the Keep of its workflow.<//>`}
      <${Pages} next=${page?.next} />
      ${selected.length > 0 && html`
        <div class="bar" role="toolbar" aria-label="Commands for the selected runs">
          <b>${number(selected.length)} selected</b>
          <${Buttons} on=${{ ids: selected.map(x => x.id) }} present=${[...new Set(selected.map(x => x.status))]} at=${selected[0].status === 'failed' ? commonStep(selected) : undefined} then=${() => setChosen([])} />
          <button class="button quiet" aria-label="Select none" onClick=${() => setChosen([])}>×</button>
        </div>`}
    <//>`
}
