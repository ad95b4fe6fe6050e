// Actors: those of one type, found by the beginning of their ids.
import { call } from '../acts.js'
import { link, parameters, pick, query } from '../address.js'
import { useLive } from '../api.js'
import { many } from '../format.js'
import { Act, Empty, Filter, html, Pages, Screen, Status, Tabs } from '../parts.js'

export function Actors() {
  const present = parameters()
  const [types] = useLive('types', { every: 10, stale: 60 })
  const type = present.type ?? types?.items[0]?.name
  const [page, error] = useLive(type && 'actors' + query({ type, ...pick(present, ['prefix', 'state', 'cursor']) }), { every: 10, stale: 60 })
  const hosts = types?.items.find(t => t.name === type)?.hosts ?? []
  const say = types && !type ? 'The application has no actor type yet.' : types && page && html`
    ${type} has ${(page.next || present.cursor) && 'more than '}${many(page.items.length, `${present.state ?? ''} actor`)}
    ${present.prefix && ` beginning with ${present.prefix}`}.${' '}
    ${hosts.length ? html`<em>${many(hosts.length, 'component hosts', 'components host')} it.</em>` : html`<span class="red">Nobody hosts it.</span>`}`
  const tools = type && html`
    <${Tabs} name="state" choices=${['', 'busy', 'parked', 'paused'].map(s => [s, s || 'all'])} />
    <${Act} onClick=${() => call({ type })}>Call…<//>`
  return html`
    <${Screen} title="Actors" say=${say} tools=${tools} error=${error}>
      <${Filter} names=${['prefix']} example="the beginning of an id" />
      <${Tabs} name="type" current=${type} choices=${types?.items.map(t => [t.name, t.name]) ?? []} />
      <ul class="ids">${page?.items.map(a => html`
        <li key=${a.path}><a class="row name" href=${link(a.path.slice('/v1/'.length))}>${a.id}</a> ${a.paused && html`<${Status} of="paused" />`}</li>`)}
      </ul>
      ${say && !page?.items.length && html`<${Empty} title="No actor fits" command="pawl call ${type ?? 'TYPE'}/ID METHOD">
        An actor is listed while it has state or requests.<//>`}
      <${Pages} next=${page?.next} />
    <//>`
}
