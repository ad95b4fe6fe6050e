// Invocations: a filter, counts by status, and bulk commands.
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import { Acts, offerFor } from '../acts.js'
import { invocationLink, link, parameters, pick, query } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, many, number, sum, time, whenNext } from '../format.js'
import { Brief } from '../large.js'
import { methodName, openStatuses, plain, statuses } from '../names.js'
import { ActorLink, Empty, Filter, html, Pages, Screen, Status, Table, Tabs, useSteady } from '../parts.js'
import { command } from '../shell.js'

const names = ['type', 'id', 'prefix', 'method', 'status', 'form', 'root', 'key', 'error', 'cause', 'since', 'until', 'by', 'label', 'at', 'release', 'only']

/** The fact that helps most: the error, the end of the chain, the reason, or the input. */
function Remark({ of }) {
  if (of.passed) return html`<span class="tag">${of.passed.replace('_', ' ')}</span>${plain(of.last_error)}`
  if (of.held_by && !of.last_error) return html`held up by <${ActorLink} of=${of.held_by} />`
  return plain(of.last_error) || (of.status !== 'running' && plain(of.why)) || html`<${Brief} of=${of.input} large=${of.input_large} />`
}

function Cells({ of }) {
  const took = of.status === 'scheduled' ? NaN : Math.max(0, (time(of.ended) ?? now()) - time(of.due ?? of.created))
  return html`
    <td><${Status} of=${of.status}>${of.report ? 'report' : undefined}<//></td>
    <td><${ActorLink} of=${of} /></td>
    <td><a class="row name medium" href=${invocationLink(of.id)}>${methodName(of.method) || of.id}</a></td>
    <td class="grow wide second"><${Remark} of=${of} /></td>
    <td class="right wide second">${clock(of.created)}</td>
    <td class="right">${duration(took)}</td>
    <td class="right wide third">${of.status === 'retrying' && of.last_error
      ? html`<span class="amber">attempt ${(of.tries ?? of.attempts) + (of.tries || !of.began ? 1 : 0)} ${whenNext(of.next_attempt)}</span>`
      : of.attempts > 1 && of.attempts + ' attempts'}</td>`
}

function Row({ of, chosen, choose }) {
  const cells = useMemo(() => html`<${Cells} of=${of} />`, [of, of.ended ?? Math.floor(now() / 3000)]) // a key redraws no cell
  return html`
    <tr class=${chosen ? 'chosen' : ''}>
      <td><input type="checkbox" aria-label="Select ${methodName(of.method)} of ${of.actor}" checked=${chosen} onChange=${choose} /></td>
      ${cells}
    </tr>`
}

export function Invocations() {
  const present = parameters()
  const given = pick(present, names)
  const unfiltered = !query(given)
  const filter = unfiltered ? { form: present.nested ? 'call,tell,nested' : 'call,tell' } : given
  const path = 'invocations' + query({ ...filter, ...pick(present, ['order', 'cursor']) })
  const [page, error] = useLive(path)
  const [counts] = useLive('invocations:count' + query({ ...given, status: '' }))
  const [chosen, setChosen] = useState([]) // ids, or 'all' that fit the filter
  const [rows, held] = useSteady(page?.items, x => x.id, chosen.length)
  useLayoutEffect(() => setChosen([]), [path])

  const all = rows.map(x => x.id)
  const ids = chosen === 'all' ? all : all.filter(id => chosen.includes(id))
  const flip = id => setChosen(ids.includes(id) ? ids.filter(x => x !== id) : [...ids, id])
  const count = list => sum(list, s => counts?.by_status[s] ?? 0)
  const selected = given.status?.split(',') ?? statuses
  const fit = Math.max(count(selected), counts?.more ? rows.length : 0) // the history is not counted
  const open = count(selected.filter(s => openStatuses.includes(s)))
  const partly = s => (openStatuses.includes(s) ? counts?.more_waiting : counts?.more)
  const bound = list => list.some(partly) && 'At least '
  const say = counts && (unfiltered
    ? html`${bound(openStatuses)}${many(open, 'invocation is', 'invocations are')} open. <em>${bound(['done'])}${many(fit - open, 'has', 'have')} ended.</em>`
    : html`${bound(selected)}${many(fit, 'invocation matches', 'invocations match')}. ${open > 0 && open < fit && html`<em>${many(open, 'is', 'are')} open.</em>`}`)
  const tab = s => [s, html`<${Status} of=${s} /><span class="third">${counts && number(count([s])) + (partly(s) && count([s]) ? '+' : '')}</span>`]
  const tools = html`
    ${unfiltered && html`<${Tabs} name="nested" choices=${[['', 'top level'], ['1', 'with nested calls']]} />`}
    <${Tabs} name="order" choices=${[['', 'newest'], ['oldest', 'oldest'], ['longest', 'longest']]} />`
  const box = html`<input type="checkbox" aria-label="Select all" checked=${ids.length === all.length} onChange=${() => setChosen(ids.length ? [] : all)} />`
  return html`
    <${Screen} title="Invocations" say=${say} tools=${tools} error=${error}>
      <${Filter} names=${names} example="type:Order  method:Place  error:timeout  since:10m  label:customer=ann  at:ship" />
      <${Tabs} name="status" choices=${[['', 'All'], ...statuses.map(tab)]} />
      ${(counts?.more || counts?.more_waiting) && html`<p class="why third">
        The counts cover ${[counts.more && `those that have ended since ${clock(counts.ended_since)}`, counts.more_waiting && '100,000 of those that wait on disk'].filter(Boolean).join(', and ')}.</p>`}
      ${rows.length > 0 && html`
        <${Table} class="calls" columns=${[box, 'Status', 'Actor', 'Method', [held ? 'Updates are paused while you use the list' : 'Detail', 'wide'],
          ['Created', 'right wide'], ['Duration', 'right'], ['', 'wide']]}>
          ${rows.map(x => html`<${Row} key=${x.id} of=${x} chosen=${ids.includes(x.id)} choose=${() => flip(x.id)} />`)}
        <//>`}
      ${page && !rows.length && html`<${Empty} title="No invocation matches" command=${command('pawl call', '', (given.type ?? 'TYPE') + '/ID', 'METHOD')}>
        With since:7d or an id, the history is searched too. Leave out a part of the filter, or make one.<//>`}
      <${Pages} next=${page?.next} />
      ${ids.length > 0 && html`
        <div class="bar" role="toolbar" aria-label="Commands for the selected invocations">
          <b>${number(chosen === 'all' ? fit : ids.length)} selected</b>
          ${chosen !== 'all' && !unfiltered && fit > ids.length &&
            html`<button class="button quiet" onClick=${() => setChosen('all')}>All ${number(fit)} that match</button>`}
          <${Acts} on=${chosen === 'all' ? { filter } : { ids, if: given }} count=${chosen === 'all' ? fit : ids.length} then=${() => setChosen([])} calm
            offer=${offerFor(chosen === 'all' ? selected.filter(s => count([s])) : rows.filter(x => ids.includes(x.id) && !x.report).map(x => x.status))} />
          ${rows.some(x => x.report && ids.includes(x.id)) && html`<a class="button" href=${link('reports')}>Decide on reports</a>`}
          <button class="button quiet" aria-label="Select none" onClick=${() => setChosen([])}>×</button>
        </div>`}
    <//>`
}
