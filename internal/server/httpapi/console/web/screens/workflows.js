// Workflows: the causes of stopped runs, and the runs of each workflow by status.
import { link, parameters, query } from '../address.js'
import { useLive } from '../api.js'
import { many, nanoseconds, number, sum } from '../format.js'
import { isWorkflow, workflowLink } from '../names.js'
import { Empty, html, Screen, Table, Tabs } from '../parts.js'
import { Spark } from '../plot.js'
import { Causes, causesOf, RunsSentence } from './causes.js'
import { isMixed, Problem } from './problems.js'

export const windows = [['', 'hour'], ['24h', 'day']]
export const underWay = 'running,waiting,queued,scheduled'

/** The columns that count runs: [title, statuses, colour]. */
export const counted = [['on the way', underWay, ''], ['retrying', 'retrying', 'amber'], ['parked', 'parked', 'plum'], ['failed', 'failed', ''], ['done', 'done', 'second']]

/** A cell with the number of the runs that have some statuses, as a link to them. */
export function Count({ of: byStatus, column: [title, status, colour], filter }) {
  const n = sum(status.split(','), s => byStatus[s] ?? 0)
  return html`<td class="right count ${n ? '' : 'none'}">${n ? html`
    <a class="${colour} medium" href=${link('runs', { ...filter, status })}>${number(n)}<span class="narrow"> ${title}</span></a>` : html`<span class="third">–</span>`}</td>`
}

const Row = ({ of: w }) => html`
  <tr>
    <td class="title"><a class="row name strong" href=${workflowLink(w.name)}>${w.name}</a>${!w.hosted && html` <span class="red">no process has it</span>`}</td>
    <td class="grow wide second">${w.releases.filter(r => r.version).slice(0, 3).map(r => html`
      <a class="tag" href=${link('runs', { type: w.name, release: r.version })}>${r.version}</a>`)}</td>
    <td class="wide"><${Spark} counts=${w.started} /></td>
    <td class="right wide second">${number(sum(w.started))}</td>
    ${counted.map(column => html`<${Count} of=${w.by_status} column=${column} filter=${{ type: w.name }} />`)}
  </tr>`

export const Reading = () => html`<em>Reading the runs…</em>`

/** Returns the outages that have parked runs of some workflows together with other work, and the remaining causes. */
export function troublesOf(workflows, problems) {
  const all = causesOf(workflows)
  const outages = problems?.items.filter(p => isMixed(p) && all.some(c => c.cause === p.cause)) ?? []
  return { outages, causes: all.filter(c => !outages.some(p => p.cause === c.cause)) }
}

export const Outages = ({ of }) => of.length > 0 && html`<div class="causes">${of.map(p => html`<${Problem} key=${p.cause} of=${p} />`)}</div>`

export function Workflows() {
  const { window } = parameters()
  const [all, error] = useLive('workflows' + query({ window }), { keep: true, stale: 5 })
  const [problems] = useLive('problems', { stale: 0 })
  const tools = html`<${Tabs} name="window" choices=${windows} />`
  if (!all) return html`<${Screen} title="Workflows" tools=${tools} say=${html`<${Reading} />`} error=${error} />`
  const { outages, causes } = troublesOf(all.items, problems)
  const callsOfOutages = sum(outages.flatMap(p => p.methods).filter(m => !isWorkflow(m)), m => m.count)
  const calls = problems ? problems.parked - (problems.runs ?? 0) - (problems.reports ?? 0) - callsOfOutages : 0
  return html`
    <${Screen} title="Workflows" tools=${tools} say=${html`<${RunsSentence} workflows=${all.items} reports=${problems?.reports} />`}>
      ${(calls > 0 || problems?.dying || problems?.stalled > 0) && html`<p class="banner">
        <span>${problems.dying ? 'Processes keep dying.' : calls > 0 ? `Also parked: ${number(calls)} of the undos and the calls of actors.` : `Stalled runs: ${number(problems.stalled)}.`}</span>
        <a class="button" href=${link('problems')}>Problems</a></p>`}
      ${problems?.held_starts > 0 && html`<p class="banner">
        <span>${many(problems.held_starts, 'run waits', 'runs wait')} to start, the oldest for ${nanoseconds(problems.held_for_ns ?? 0)}: ${problems.held_for_memory > 0
          ? 'the executing runs fill the memory of the leader. If that lasts, raise its memory limit.'
          : 'their workers or the engine do not keep up. If that lasts, see Waits, and add workers.'}</span></p>`}
      <${Outages} of=${outages} />
      <${Causes} of=${causes.slice(0, 4)} named />
      ${causes.length > 4 && html`<p class="second">The pages of the workflows have ${number(causes.length - 4)} more causes.</p>`}
      ${all.items.length ? html`<section>
        <${Table} class="stack counts" columns=${['Workflow', ['Releases', 'wide'], [`starts in the last ${window ? 'day' : 'hour'}`, 'wide'], ['', 'wide'], ...counted.map(([title]) => [title, 'right'])]}>
          ${all.items.map(w => html`<${Row} key=${w.name} of=${w} />`)}
        <//></section>`
      : html`<${Empty} title="Workflows appear here" command="pawl start WORKFLOW/ID INPUT">No process has a workflow, and no run is kept.<//>`}
    <//>`
}
