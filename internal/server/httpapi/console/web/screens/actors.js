// Actors: those of one type, found by the beginning of their ids.
import { call } from '../acts.js'
import { link, parameters, pick, query } from '../address.js'
import { seesPayloads, useLive } from '../api.js'
import { bytes, many } from '../format.js'
import { Act, Empty, Filter, html, Pages, Screen, Short, Status, Table, Tabs } from '../parts.js'
import { command } from '../shell.js'
import { written } from './find.js'

const Id = ({ of: a }) => html`<a class="row name" href=${link(a.path.slice('/v1/'.length))}>${a.id}</a> ${a.paused && html`<${Status} of="paused" />`}`

/** With indexed fields the list is a table, in which a value leads to the actors that share it. */
function List({ type, items }) {
  const fields = seesPayloads() ? items[0]?.indexed?.map(x => x.key) ?? [] : []
  if (!fields.length) return html`<ul class="ids">${items.map(a => html`<li key=${a.path}><${Id} of=${a} /></li>`)}</ul>`
  return html`<${Table} class="actors" columns=${['Id', ...fields, '']}>${items.map(a => html`<tr key=${a.path}>
    <td class="medium"><${Id} of=${a} /></td>
    ${a.indexed?.map(({ key, value, value_large }) => html`<td class="second">${value_large ? bytes(value_large.size) : value === undefined ? '–'
      : html`<a class="name" href=${link('find', { index: `${type}.${key}`, value: written(value) })}><${Short} of=${value === '' ? '""' : value} /></a>`}</td>`)}
    <td class="grow" />
  </tr>`)}<//>`
}

export function Actors() {
  const present = parameters()
  const [types] = useLive('types', { every: 10, stale: 60 })
  const type = present.type ?? types?.items[0]?.name
  const [page, error] = useLive(type && 'actors' + query({ type, indexed: 'true', ...pick(present, ['prefix', 'state', 'cursor']) }), { every: 10, stale: 60 })
  const hosts = types?.items.find(t => t.name === type)?.hosts ?? []
  const say = types && !type ? 'The application has no actor type yet.' : types && page && html`
    ${type} has ${(page.next || present.cursor) && 'more than '}${many(page.items.length, `${present.state ?? ''} actor`)}
    ${present.prefix && ` beginning with ${present.prefix}`}.${' '}
    ${hosts.length ? html`<em>${many(hosts.length, 'worker hosts', 'workers host')} it.</em>` : html`<span class="red">No worker hosts it.</span>`}`
  const tools = type && html`
    <${Tabs} name="state" choices=${['', 'busy', 'parked', 'paused'].map(s => [s, s || 'all'])} />
    <${Act} onClick=${() => call({ type })}>Call…<//>`
  return html`
    <${Screen} title="Actors" say=${say} tools=${tools} error=${error}>
      <${Filter} names=${['prefix']} example="the beginning of an id" />
      <${Tabs} name="type" current=${type} choices=${types?.items.map(t => [t.name, t.name]) ?? []} />
      ${page && html`<${List} type=${type} items=${page.items} />`}
      ${say && !page?.items.length && html`<${Empty} title="No actor matches" command=${command('pawl call', '', (type ?? 'TYPE') + '/ID', 'METHOD')}>
        An actor is listed while it has state or requests.<//>`}
      <${Pages} next=${page?.next} />
    <//>`
}
