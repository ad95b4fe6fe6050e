// The reasons for which runs are parked, retry or have failed, each with the buttons that repair it.
import { Acts } from '../acts.js'
import { link } from '../address.js'
import { now } from '../api.js'
import { Advice, Trouble } from '../difference.js'
import { clock, many, number, sum, time } from '../format.js'
import { runLink, workflowLink } from '../names.js'
import { commas, html, Status } from '../parts.js'
import { ChooseButton, RedoButton } from '../redo.js'
import { SettleManyButton } from '../settlemany.js'

const day = 24 * 3600e3

/** Reports whether the runs of a cause have ended with an error that the application has declared. */
const isRefusal = c => c.advice?.act === 'none'

const filterOf = c => ({ type: c.example.type, status: c.status, cause: c.cause, ...(c.at && { at: c.at }) })

/** Returns the causes of some workflows that need attention. A failed run has ended, so it counts for one day. */
export const causesOf = workflows => ['parked', 'retrying', 'failed'].flatMap(status => workflows.flatMap(w => w.causes)
  .filter(c => c.status === status && !isRefusal(c) && (status !== 'failed' || time(c.last) > now() - day))
  .toSorted((a, b) => b.count - a.count))

const colours = { parked: 'plum', retrying: 'amber', failed: 'red' }

/** The buttons for runs with one status. `at` is the step that is at fault, which may be a pattern. */
export function Repairs({ on, count, status, at, then, calm, advice }) {
  if (advice?.act === 'choose') return html`<${Acts} on=${on} count=${count} then=${then} offer=${['cancel']}><${ChooseButton} on=${on} then=${then} /><//>`
  const from = at?.includes('*') ? undefined : at
  const redo = look => html`<${RedoButton} on=${on} from=${from} then=${then} look=${calm ? '' : look}>${from ? `Redo from ${from}…` : 'Redo…'}<//>`
  if (status === 'failed') return html`<div class="buttons">${redo('main')}</div>`
  if (status === 'retrying') return html`<${Acts} on=${on} count=${count} then=${then} calm=${calm} offer=${['retry', 'cancel']} />`
  const settle = advice?.act === 'settle' && on.filter && html`<${SettleManyButton} on=${on} then=${then} calm=${calm} />`
  return html`<${Acts} on=${on} count=${count} then=${then} calm=${calm || ['deploy', 'settle'].includes(advice?.act)} offer=${['resume', 'cancel']}>${settle}${redo('')}<//>`
}

function Cause({ of: c, named }) {
  const filter = { ...filterOf(c), only: 'runs' }
  const all = link('runs', filterOf(c))
  const verb = { parked: c.count > 1 ? 'are parked' : 'is parked', retrying: c.count > 1 ? 'keep failing' : 'keeps failing', failed: c.count > 1 ? 'have failed' : 'has failed' }[c.status]
  return html`
    <article class="cause">
      <a class="large ${colours[c.status]}" href=${all} aria-label="List the ${many(c.count, 'run')}">${number(c.count)}</a>
      <div>
        <p>
          ${named && html`<a class="strong workflow" href=${workflowLink(filter.type)}>${filter.type}</a> `}
          <a class="row" href=${all}><${Status} of=${c.status}>${c.count > 1 ? 'runs' : 'run'} ${verb}<//>${c.at && html` ${c.after ? 'after' : 'at'} <b>${c.at}</b>`}</a>
          <span class="third"> since ${clock(c.since)}</span>
        </p>
        <${Advice} of=${c.advice} />
        <${Trouble} text=${c.error.replace(/^action ".*?": /, '')} />
        <p class="second">
          ${c.count > 1 && 'The latest is '}<a class="linked" href=${runLink(c.example)}>${c.example.type}/${c.example.actor}</a>
          ${c.releases.length > 0 && html` · started by ${commas(c.releases.slice(0, 4).map(release => html`<a class="linked" href=${all + '&' + new URLSearchParams({ release })}>${release}</a>`))}`}
        </p>
      </div>
      <${Repairs} on=${{ filter }} count=${c.count} status=${c.status} at=${c.after ? undefined : c.at} advice=${c.advice} />
    </article>`
}

export const Causes = ({ of, named }) => html`<div class="causes">
  ${of.map(c => html`<${Cause} key=${[c.example.type, c.cause, c.status, c.at].join()} of=${c} named=${named} />`)}</div>`

/** Lists the declared errors with which runs of a workflow have ended. */
export const Refusals = ({ of: { causes } }) => causes.some(isRefusal) && html`
  <section class="refusals">
    <h2>Refused<span class="third">with an error that the application has declared</span></h2>
    ${causes.filter(isRefusal).map(c => html`<div class="item"><a class="row" href=${link('runs', filterOf(c))}>${c.error}</a><span>${many(c.count, 'run')}${c.at && ` at ${c.at}`}</span></div>`)}
  </section>`

/** The sentence about the runs of some workflows. */
export function RunsSentence({ workflows, filter, reports }) {
  const count = (...statuses) => sum(workflows, w => sum(statuses, s => w.by_status[s] ?? 0))
  const recent = sum(causesOf(workflows).filter(c => c.status === 'failed'), c => c.count)
  const part = (n, status, one, more) => n > 0 && html`<a href=${link('runs', { ...filter, status })}>${many(n, one, more)}</a>.${' '}`
  const [parked, retrying, fine] = [count('parked'), count('retrying'), count('running', 'waiting', 'queued', 'scheduled')]
  const calm = !parked && !retrying && !recent
  return html`
    ${part(parked, 'parked', 'run is parked', 'runs are parked')}
    ${part(retrying, 'retrying', 'run keeps failing', 'runs keep failing')}
    ${recent === count('failed') ? part(recent, 'failed', 'run has failed', 'runs have failed') : recent > 0 && many(recent, 'run has failed. ', 'runs have failed. ')}
    ${calm && 'No run is parked or failing. '}
    ${reports > 0 && html`<a href=${link('reports')}>${many(reports, 'report waits', 'reports wait')}</a>.${' '}`}
    <em>${calm ? many(fine, 'run is', 'runs are') + ' open.' : fine > 0 && many(fine, 'other run is', 'other runs are') + ' on the way.'}</em>`
}
