// The workers, and the hosts of the engine.
import { segment } from '../address.js'
import { now, request, useLive } from '../api.js'
import { Dialog, open } from '../dialog.js'
import { Field } from '../form.js'
import { clock, duration, many, number, rate, sum, time } from '../format.js'
import { Act, ActorLink, commas, Empty, Facts, html, Screen, Status, Table } from '../parts.js'
import { word } from '../shell.js'
import { Releases } from './releases.js'

const changes = { join: 'joined', leave: 'left', lost: 'was lost; its calls run again' }
const roleWords = { keeper: 'leader', candidate: 'standby' }
const durabilities = { process: 'the operating system has it', disk: 'it is on the disk', replicated: 'it is replicated' }

function drain(component, all) {
  const only = component.types.filter(type => !all.some(c => c !== component && c.types.includes(type)))
  const submit = body => request('POST', `components/${segment(component.name)}/drain`, { body }).then(() => `${component.name} is draining.`)
  open(html`<${Dialog} title="Drain ${component.name}?" verb="Drain" submit=${submit}>
    <p>It finishes its running calls, returns the others to the engine, and ends.</p>
    ${only.length > 0 && html`<p class="red">No other worker hosts ${only.join(', ')}: their calls will wait.</p>`}
    <${Field} label="Time for running calls, such as 30s" name="grace" placeholder="its own setting" />
  <//>`)
}

const ofShard = (keepers, shard) => keepers.filter(k => (k.shard ?? 0) === shard)

function Sentence({ hosting, types, keepers = [], shards }) {
  const hosted = new Set(hosting.flatMap(c => c.types))
  const missing = types.map(t => t.name).filter(name => !hosted.has(name))
  const counts = role => (shards ?? [null]).map((_, shard) => ofShard(keepers, shard).filter(k => k.role === role).length)
  const down = Math.max(...counts('down'))
  const candidates = Math.min(...counts('candidate'))
  return html`
    ${missing.length > 0 && html`<span class="red">No worker hosts ${missing.join(', ')}. </span>`}
    ${down > 0 && html`<span class="red">${many(down, 'host is', 'hosts are')} down. </span>`}
    ${many(hosting.length, 'worker hosts', 'workers host')} ${many(hosted.size, 'type')}.${' '}
    <em>${keepers.length ? `${many(candidates, 'host')} can take over from ${shards ? 'each' : 'the'} leader.` : !missing.length && hosted.size > 0 && 'Each type has a host.'}</em>`
}

const Hosts = ({ title, keepers, children }) => html`
  <section>
    <h2>${title}</h2>
    ${children}
    <${Table} columns=${['Host', 'Role', 'Lag']}>
      ${keepers.map(k => html`<tr>
        <td class="strong">${k.address ?? k.component} <span class="second">${k.address && children && k.component}</span></td>
        <td><${Status} of=${{ keeper: 'running', candidate: 'done' }[k.role] ?? 'failed'}>${roleWords[k.role] ?? k.role}<//></td>
        <td class="grow second">${k.role === 'keeper' ? '' : k.lag === undefined ? 'not known' : k.lag ? many(k.lag, 'record') + ' behind' : 'none'}</td>
      </tr>`)}
    <//>
  </section>`

export function Components() {
  const [all, error] = useLive('components')
  const [types] = useLive('types', { every: 10, stale: 60 })
  const [waits] = useLive('waits', { every: 10 })
  const [stats] = useLive('stats?window=1m', { every: 10 })
  const [history] = useLive('components:history', { every: 10 })
  if (!all || !types) return html`<${Screen} title="Workers and hosts" error=${error} />`
  const { engine, keepers, shards } = all
  const hosting = all.items.filter(c => c.types.length)
  const rateOf = c => sum(stats?.methods.filter(m => c.types.includes(m.type)) ?? [], m => m.rate)
  return html`
    <${Screen} title="Workers and hosts" say=${html`<${Sentence} hosting=${hosting} types=${types.items} keepers=${keepers} shards=${shards} />`}>
      ${!hosting.length ? html`<${Empty} title="No worker hosts actors" command="pawl run --app ${word(all.app ?? 'APP')} --actors TYPE -- COMMAND">
          Start a program that hosts actor types.<//>` : html`
        <${Table} columns=${['Worker', 'Types', ['Version', 'wide'], ['actors in memory', 'right wide'], ['queued', 'right'],
          ['calls/s of its types', 'right wide'], ['joined', 'right wide'], '']}>
          ${hosting.map(c => html`<tr key=${c.name}>
            <td class="strong"><span class="name">${c.name}</span></td>
            <td class="value">${commas(c.types.map(type => html`<${ActorLink} of=${{ type }} />`))}</td>
            <td class="wide second">${c.version}</td>
            <td class="right wide">${number(c.live)}</td>
            <td class="right">${number(waits?.lines?.[c.name] ?? 0)}</td>
            <td class="right wide">${rate(rateOf(c))}</td>
            <td class="right wide second">${duration(now() - time(c.joined))} ago</td>
            <td><${Act} look="row" onClick=${() => drain(c, hosting)}>Drain…<//></td>
          </tr>`)}
        <//>`}
      <${Releases} />
      ${keepers && !shards && html`<${Hosts} title="Hosts" keepers=${keepers} />`}
      ${shards?.map((s, shard) => html`
        <${Hosts} title="Hosts of shard ${shard}" keepers=${ofShard(keepers ?? [], shard)}>
          ${s.missing
            ? html`<p class="red">This shard does not answer.</p>`
            : html`<p class="second">${number(s.in_flow)} in the flow, ${number(s.parked)} parked; ${many(s.records, 'record')} in the journal.</p>`}
          ${s.warning && html`<p class="red">Here ${s.warning}.</p>`}
        <//>`)}
      <div class="columns">
        <section>
          <h2>Joins and leaves</h2>
          <${Facts} of=${history?.items.slice(-10).reverse().map(c =>
            [clock(c.time), html`${c.component} <span class=${c.event === 'lost' ? 'red' : 'second'}>${changes[c.event]}</span>`]) ?? []} />
          ${history?.items.length === 0 && html`<p class="second">None since the engine was opened.</p>`}
        </section>
        <section>
          <h2>The engine</h2>
          <${Facts} of=${[
            ['A record is committed when', durabilities[engine.durability] ?? engine.durability],
            ['Journal', (engine.journal_bytes / 1e6).toFixed(1) + ' MB'],
            ['Records in it', number(engine.records)],
            ['Epoch', engine.epoch],
            ['Clients, which only call', number(all.items.length - hosting.length)],
            ['Version of Pawl', all.version],
          ]} />
        </section>
      </div>
    <//>`
}
