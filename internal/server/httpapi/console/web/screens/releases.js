// The versions of the application, and the open runs that still need them.
import { segment } from '../address.js'
import { request, useLive } from '../api.js'
import { Dialog, open } from '../dialog.js'
import { number } from '../format.js'
import { Act, ActorLink, commas, html, Status, Table } from '../parts.js'

function bar({ version, barred, summary }) {
  const verb = barred ? 'Unbar' : 'Bar'
  const submit = () => request('POST', `releases/${segment(version)}/${verb.toLowerCase()}`).then(() => `${version} ${barred ? 'gets work again' : 'is barred'}.`)
  open(html`<${Dialog} title="${verb} ${version}?" verb=${verb} submit=${submit}>
    ${barred ? html`<p>Its workers get work again, also the parked runs that they may continue.</p>` : html`
      <p>Its workers get no more runs, undos or requests to actors. The runs and methods in their memory leave at their next wait: drain the workers to end that at once.</p>
      ${summary && html`<p class="red">${summary}. They will be parked until you deploy a compatible release.</p>`}`}
  <//>`)
}

function makeCurrent({ version, components }) {
  const submit = () => request('POST', `releases/${segment(version)}/use`).then(() => `${version} is current.`)
  open(html`<${Dialog} title="Make ${version} current?" verb="Make current" submit=${submit}>
    <p>Its workers get all new runs, the open runs that are compatible with their code, and the actors. The other releases get only the work that needs them. A release that first joins later gets work as usual.</p>
    ${!components && html`<p class="red">No worker of ${version} is up. Runs may wait until you start one.</p>`}
  <//>`)
}

function stateOf({ barred, current, retiring, components }) {
  if (barred) return ['failed', 'barred']
  if (!components) return current ? ['failed', 'current, down'] : ['done', 'down']
  return ['running', current ? 'current' : retiring ? 'retiring' : 'up']
}

export function ReleaseState({ of }) {
  const [look, text] = stateOf(of)
  return html`<${Status} of=${look}>${text}<//>`
}

export const BarButton = ({ of }) => html`<${Act} look="row" onClick=${() => bar(of)}>${of.barred ? 'Unbar…' : 'Bar…'}<//>`

/** The report reads each run on disk, so it is refreshed slowly. */
export function Releases() {
  const [all] = useLive('releases', { every: 30 })
  const shown = all?.items.filter(r => r.components || r.runs || r.barred || r.current || r.summary) ?? []
  return shown.length > 0 && html`
    <section>
      <h2>Releases</h2>
      <${Table} columns=${['Release', 'State', ['open runs', 'right'], 'Needed', '']}>
        ${shown.map(r => html`<tr key=${r.version}>
          <td class="strong">${r.version || 'without a version'}</td>
          <td><${ReleaseState} of=${r} /></td>
          <td class="right">${number(r.runs)}</td>
          <td class="grow">${r.can_go && `${r.version} can go: no open run needs it`}${r.schedules > 0 && `${r.version} has set the input of ${number(r.schedules)} schedule(s), such as ${r.example_schedule}. `}${r.summary && html`<span class=${r.components && !r.barred ? '' : 'red'}>${r.summary}</span>`}${r.needed_by.length > 0 && html`, such as${' '}
            ${commas(r.needed_by.slice(0, 3).map(n => html`<${ActorLink} of=${{ type: n.workflow, actor: n.example, method: '@workflow' }} />`))}`}</td>
          <td>${r.version && html`${!r.current && html`<${Act} look="row" onClick=${() => makeCurrent(r)}>Make current…<//>`} <${BarButton} of=${r} />`}</td>
        </tr>`)}
      <//>
    </section>`
}
