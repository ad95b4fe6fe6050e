// The steps of a workflow's run, which come from its record, and so are there however old the run is.
import { changed, invocationLink, link, parameters } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, many, nextTry, number, percent, time } from '../format.js'
import { commas, Facts, html, Json, Short, Status, Table } from '../parts.js'

const newest = 100 // steps are shown unless all are asked for

const RunsWith = ({ filter, children }) => html`<a class="linked" href=${link('invocations', filter)}>${children}</a>`

/** Returns the facts by which runs are found, each as a link to the runs that share it. */
export function runFacts({ type, at, labels, release } = {}) {
  const escaped = text => text.replace(/[%,=]/g, encodeURIComponent)
  const label = pair => html`<${RunsWith} filter=${{ label: pair.map(escaped).join('=') }}>${pair.join('=')}<//>`
  return [
    ['At', at && commas(at.map(step => html`<${RunsWith} filter=${{ type, at: step }}>${step}<//>`))],
    ['Labels', labels && commas(Object.entries(labels).map(label))],
    ['Begun by', release && html`<${RunsWith} filter=${{ type, release }}>${release}<//>`],
  ]
}

function Remark({ of: s }) {
  if (s.status === 'retrying') return `${s.error}; ${nextTry(s.until)}`
  if (s.until) return `until ${clock(s.until)}`
  return s.error ?? (s.size ? many(s.size, 'byte') : html`<${Short} of=${s.value} />`)
}

const Details = ({ of: s }) => html`
  <tr class="opened"><td colspan="6"><${Facts} of=${[
    ['Began', clock(s.began)],
    ['Ended', s.ended && clock(s.ended)],
    s.kind === 'action' ? ['Key', html`<span class="mono">${s.id}</span>`] : ['Id', s.id && html`<a class="mono linked" href=${invocationLink(s.id)}>${s.id}</a>`],
    ['Input', s.excerpt ? html`<pre tabindex="0">${s.excerpt}</pre>` : s.input !== undefined && html`<${Json} of=${s.input} />`],
    ['Result', s.status === 'done' && html`<${Json} of=${s.value} absent=${s.size ? 'It is too long to show here.' : 'nothing'} />`],
    ['Error', s.error],
    ['In doubt', s.doubt && 'It may have happened.'],
  ]} /></td></tr>`

export function Steps({ id }) {
  const [run] = useLive(`invocations/${id}/steps`, { every: 1.5, stale: 3 })
  if (!run?.steps.length) return run?.partial && html`<p class="third">The history no longer has the steps of this run.</p>`
  const { opened, all } = parameters()
  const shown = all ? run.steps : run.steps.slice(-newest)
  const end = s => time(s.ended) ?? (['running', 'waiting', 'retrying'].includes(s.status) ? now() : time(s.began))
  const from = time(shown[0].began)
  const whole = Math.max(...shown.map(end)) - from
  function row(s) {
    const key = `${s.kind} ${s.name}`
    const took = Math.max(0, end(s) - time(s.began))
    return html`
      <tr key=${key} class=${key === opened ? 'chosen' : ''}>
        <td><a class="row name" href=${changed({ opened: key !== opened && key })}><span class="second">${s.kind} </span>${s.name}</a></td>
        <td><${Status} of=${s.status} /></td>
        <td class="grow second"><${Remark} of=${s} /></td>
        <td class="right wide ${s.tries > 1 ? 'amber' : 'third'}">${s.tries}</td>
        <td class="right">${took > 0 && duration(took)}</td>
        <td class="wide"><div class="span-of-step"><i data-kind=${s.kind} data-status=${s.status} style=${{ left: percent(time(s.began) - from, whole), width: percent(took, whole) }} /></div></td>
      </tr>
      ${key === opened && html`<${Details} of=${s} />`}`
  }
  return html`
    <section class="run-steps" aria-label="Steps of the run">
      ${shown.length < run.steps.length && html`<p><a class="linked" href=${changed({ all: '1' })}>Show all ${number(run.steps.length)} steps</a></p>`}
      <${Table} columns=${['Step', 'Status', 'Result', ['Tries', 'right wide'], ['Took', 'right'], ['When', 'wide']]}>${shown.map(row)}<//>
    </section>`
}
