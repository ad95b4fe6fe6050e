// Limits: one band for each, with the calls that wait for it and the runs that have its places.
import { invocationLink, link, segment } from '../address.js'
import { now, request, useLive } from '../api.js'
import { attempt, Dialog, open } from '../dialog.js'
import { Field } from '../form.js'
import { duration, many, most, nanoseconds, number, time } from '../format.js'
import { methodName } from '../names.js'
import { Act, ActorLink, Empty, html, Screen, Short, Status, Table } from '../parts.js'

const second = 1e9

// A limit on open runs and a limit on actions may have one name.
const keyOf = l => JSON.stringify([l.name, l.open_runs])
const nounOf = l => (l.open_runs ? 'run' : 'call')

const allowance = l => [
  l.at_once && `${number(l.at_once)} at once`,
  l.each && `${number(l.each)} for each ${l.share ?? 'share'}`,
  l.rate && `${number(l.rate)} in ${nanoseconds(l.per_ns ?? second)}`,
].filter(Boolean).join(', ') || 'no bound known'

function override(limit, body) {
  const path = 'limits/' + segment(limit.name)
  return (Object.values(body).some(Boolean) ? request('PUT', path, { body }) : request('DELETE', path)).then(() => `Changed ${limit.name}.`)
}

/** Pauses or resumes a limit, and keeps the rest of its override. */
const PauseLimit = ({ of: l, look }) => html`
  <${Act} look=${look} onClick=${() => attempt(() => override(l, { ...l.override, paused: !l.override?.paused }))}>${l.override?.paused ? 'Resume' : 'Pause'}<//>`

/** Every screen begins with the paused limits that hold something up. */
export function PausedLimits() {
  const [all] = useLive('limits', { stale: 0 })
  return all?.items.filter(l => l.override?.paused && l.waiting).map(l => html`
    <div class="banner" key=${keyOf(l)}>
      <p><${Status} of="paused">The limit <a class="strong name" href=${link('limits')}>${l.name}</a> is paused.<//>
        ${' '}It holds up ${many(l.waiting, nounOf(l))}, for up to ${nanoseconds(l.longest_ns)}.</p>
      <${PauseLimit} of=${l} look="main" />
    </div>`)
}

function change(limit) {
  const { code, override: old = {}, per_ns = old.per_ns ?? second } = limit
  const submit = ({ at_once, each = 0, rate = old.rate ?? 0 }) =>
    override(limit, { at_once: Number(at_once), each: Number(each), rate: Number(rate), per_ns: rate ? per_ns : 0, paused: old.paused })
  const field = (name, label) => html`<${Field} label=${label} name=${name} type="number" min="1" defaultValue=${old[name]} placeholder=${code[name]} />`
  open(html`<${Dialog} title="Limit ${limit.name}" verb="Set" submit=${submit}>
    <p>An empty field follows the code. ${limit.open_runs ? 'Open runs keep their slots.' : 'Running calls continue.'}</p>
    ${field('at_once', 'At once')}
    ${limit.share && field('each', `At once for each ${limit.share}`)}
    ${!limit.open_runs && field('rate', `Starts per ${nanoseconds(per_ns)}`)}
  <//>`)
}

const Waiters = ({ of }) => html`
  <${Table} class="stack" columns=${['Waits longest', 'Method', ['for', 'right'], ['Priority', 'wide'], 'Why']}>
    ${of.slice(0, 5).map(w => html`<tr>
      <td>${w.type && html`<${ActorLink} of=${w} />`}</td>
      <td><a class="row medium" href=${invocationLink(w.id)}>${methodName(w.method) ?? 'has ended'}</a></td>
      <td class="right">${duration(now() - time(w.since))}</td>
      <td class="wide second">${w.priority}</td>
      <td class="grow second">${w.why}</td>
    </tr>`)}
  <//>`

function StatusOfRun({ id }) {
  const [run] = useLive('invocations/' + id, { every: 10 })
  return run && html`<${Status} of=${run.status} />`
}

const Places = ({ of: l }) => html`
  <${Table} class="stack" columns=${['Holds a slot', l.share ?? '', ['for', 'right'], 'Status']}>
    ${l.places.slice(0, 10).map(p => html`<tr key=${p.id}>
      <td><a class="row name" href=${invocationLink(p.id)}>${p.type}/${p.actor}</a></td>
      <td class="second">${p.share}</td>
      <td class="right">${duration(now() - time(p.since))}</td>
      <td class="grow second">${p.lent ? 'lent its slot to a child' : p.ended ? 'has ended; its undos or children are open' : html`<${StatusOfRun} id=${p.id} />`}</td>
    </tr>`)}
  <//>`

function Limit({ of: l }) {
  const paused = l.override?.paused
  const counted = l.open_runs ? 'open' : 'running'
  const shares = l.shares?.map(s => [s.share || 'no ' + l.share, `${number(s.running)} ${counted}, ${number(s.waiting)} waiting`])
  return html`
    <article class="cause">
      <p class="large">${number(l.waiting)}<small>waiting</small></p>
      <div>
        <p><b class="name">${l.name}</b> <${Status} of=${paused ? 'paused' : 'running'}>${paused ? 'paused, ' : ''}${number(l.running)} ${counted}<//></p>
        <p class="second">${l.open_runs && 'open runs: '}${allowance(l)}${l.shards && ', in each shard'}${allowance(l) !== allowance(l.code) && html` <span class="plum">by an operator</span>; in the code: ${allowance(l.code)}`}</p>
        ${shares && html`<p><${Short} of=${Object.fromEntries(shares.slice(0, 6))} /></p>`}
        ${l.places && html`<${Places} of=${l} />`}
        ${l.waiters && html`<${Waiters} of=${l.waiters} />`}
      </div>
      <div class="buttons">
        <${Act} look="row" onClick=${() => change(l)}>Change…<//>
        <${PauseLimit} of=${l} />
        ${l.override && html`<${Act} onClick=${() => attempt(() => override(l, {}))}>Reset<//>`}
      </div>
    </article>`
}

export function Limits() {
  const [all, error] = useLive('limits', { stale: 0 })
  const worst = most(all?.items ?? [], l => l.waiting)
  const say = all && (worst?.waiting
    ? html`${many(worst.waiting, nounOf(worst) + ' waits', nounOf(worst) + 's wait')} for the limit <span class="name">${worst.name}</span>.${' '}
      <em>The oldest has waited ${nanoseconds(worst.longest_ns)}${worst.waiters && ': ' + worst.waiters[0].why}.</em>`
    : 'No call waits for a limit.')
  return html`
    <${Screen} title="Limits" say=${say} error=${error}>
      ${all?.items.map(l => html`<${Limit} key=${keyOf(l)} of=${l} />`)}
      ${all && !worst && html`<${Empty} title="Limits appear here when they are first used" command="pawl limits ls">
        A limit bounds how many methods, actions or runs are active at once, or start in a period. During an outage, you can lower or pause it here.<//>`}
    <//>`
}
