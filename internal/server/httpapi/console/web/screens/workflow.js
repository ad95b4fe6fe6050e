// One workflow: its problems, where its open runs are, its rates and its releases.
import { link, parameters, query } from '../address.js'
import { now, useLive } from '../api.js'
import { duration, nanoseconds, number, percent, sum, time } from '../format.js'
import { openStatuses } from '../names.js'
import { Empty, html, Screen, Table, Tabs } from '../parts.js'
import { Plot } from '../plot.js'
import { command } from '../shell.js'
import { Causes, causesOf, Refusals, RunsSentence } from './causes.js'
import { BarButton, ReleaseState } from './releases.js'
import { Count, counted, Outages, Reading, troublesOf, underWay, windows } from './workflows.js'

const openAt = step => sum(openStatuses, s => step.by_status[s] ?? 0)
const stepColumns = [['here', underWay, ''], ...counted.slice(1, 4)]
const pieces = [['age2', underWay], ['attempt', 'retrying'], ['person', 'parked'], ['error', 'failed']]

function Steps({ of: { name: type, steps, by_status } }) {
  const most = Math.max(1, ...steps.map(s => sum(Object.values(s.by_status))))
  const share = (step, statuses) => sum(statuses.split(','), s => step.by_status[s] ?? 0)
  const row = step => html`
    <tr key=${step.name} class=${Object.keys(step.by_status).length ? '' : 'idle'}>
      <td class="title"><a class="row name" href=${link('runs', { type, at: step.name })}><span class="node" /><span class="medium">${step.name}</span> <span class="third">${step.kind}</span></a></td>
      <td class="share"><span class="meter">${pieces.map(([look, statuses]) => share(step, statuses) > 0 && html`
        <i class=${look} style=${{ width: percent(share(step, statuses), most) }} />`)}</span></td>
      ${stepColumns.map(column => html`<${Count} of=${step.by_status} column=${column} filter=${{ type, at: step.name }} />`)}
      <td class="right wide second">${openAt(step) > 0 && duration(now() - time(step.since))}</td>
      <td class="right wide third">${step.usual_ns > 0 && nanoseconds(step.usual_ns)}</td>
    </tr>`
  return html`
    <section class="places">
      <h2>Where the runs are${by_status.scheduled > 0 && html`<a class="end third" href=${link('runs', { type, status: 'scheduled' })}>${number(by_status.scheduled)} start later</a>`}</h2>
      <${Table} class="stack counts" columns=${['Step', ['', 'share'], ...stepColumns.map(([title]) => [title, 'right']), ['longest wait', 'right wide'], ['usually', 'right wide']]}>${steps.map(row)}<//>
    </section>`
}

function Rates({ of: w, from, interval }) {
  const times = w.started.map((_, i) => (time(from) + (i * interval) / 1e6) / 1000)
  const total = (values, word, colour) => html`<span class=${sum(values) ? colour : ''}>${number(sum(values))}</span><small>${word}</small>`
  return html`
    <section>
      <h2>The last ${parameters().window ? 'day' : 'hour'}<span class="third">for each ${nanoseconds(interval)}</span></h2>
      <p class="large">${total(w.started, 'started', '')}${total(w.done, 'done', '')}${total(w.stopped, 'parked or failed', causesOf([w]).length ? 'red' : '')}</p>
      <${Plot} times=${times} format=${number} lines=${[{ values: w.started, stroke: 'age2', fill: 'wash' }, { values: w.done, stroke: 'age4', dash: [4, 3] }, { values: w.stopped, stroke: 'red' }]} />
    </section>`
}

function Releases({ of: { name: type, releases } }) {
  const [all] = useLive(releases.some(r => r.version) && 'releases', { every: 30 })
  const unused = all?.items.filter(r => r.components && !releases.some(x => x.version === r.version)) ?? [] // a correction has begun no run yet
  const row = ({ version, by_status = {} }) => {
    const r = all?.items.find(x => x.version === version)
    return html`<tr key=${version}>
      <td class="title"><a class="name medium" href=${link('runs', { type, release: version || 'none' })}>${version || 'no version'}</a>${' '}
        ${version && r && html`<${ReleaseState} of=${r} />`}</td>
      ${counted.map(column => html`<${Count} of=${by_status} column=${column} filter=${{ type, release: version || 'none' }} />`)}
      <td class="right">${version && (r?.components > 0 || r?.barred) && html`<${BarButton} of=${r} />`}</td>
    </tr>`
  }
  return html`
    <section>
      <h2>Releases<span class="third">by the runs that they started</span></h2>
      <${Table} class="stack counts" columns=${['Release', ...counted.map(([title]) => [title, 'right']), '']}>${[...unused, ...releases].slice(0, 10).map(row)}<//>
    </section>`
}

export function Workflow({ names: [name] }) {
  const type = decodeURIComponent(name)
  const [all, error] = useLive('workflows' + query({ type, window: parameters().window }), { stale: 5 })
  const [problems] = useLive('problems', { stale: 0 })
  const w = all?.items[0]
  const tools = html`<${Tabs} name="window" choices=${windows} /><a class="button" href=${link('runs', { type })}>All runs</a>`
  const frame = { title: type, above: html`<a href=${link('workflows')}>Workflows</a>`, tools, error }
  if (!w) return html`<${Screen} ...${frame} say=${all ? `There is no workflow ${type}.` : html`<${Reading} />`} />`
  const { outages, causes } = troublesOf([w], problems)
  return html`
    <${Screen} ...${frame} say=${html`<${RunsSentence} workflows=${[w]} filter=${{ type }} />`}>
      ${!w.hosted && html`<p class="banner">No process has this workflow, so its runs cannot continue.</p>`}
      <${Outages} of=${outages} />
      <${Causes} of=${causes} />
      ${w.steps ? html`<${Steps} of=${w} />` : html`<${Empty} title="Its steps appear here" command=${command('pawl start', '', type + '/ID', 'INPUT')}>Pawl learns them from the runs.<//>`}
      <${Refusals} of=${w} />
      ${w.releases.length > 0 && html`<div class="columns"><${Rates} of=${w} from=${all.from} interval=${all.interval_ns} /><${Releases} of=${w} /></div>`}
    <//>`
}
