// Needs a person: the parked invocations, one band for each cause.
import { Acts } from '../acts.js'
import { link } from '../address.js'
import { useLive } from '../api.js'
import { clock, many, number, time } from '../format.js'
import { ActorLink, commas, Empty, html, Screen, Status } from '../parts.js'

export const filterOf = ({ type, cause }) => ({ type, status: 'parked', cause })

const Cause = ({ of }) => html`
  <article class="cause">
    <p class="large plum">${number(of.count)}</p>
    <div>
      <p>
        <a class="row strong" href=${link('invocations', filterOf(of))}>${of.type}.${of.method}</a>${' '}
        <${Status} of="parked">${of.given_up ? 'given up' : 'failed as a tell'}<//> <span class="third">since ${clock(of.since)}</span>
      </p>
      <pre tabindex="0">${of.error}</pre>
      <p>${commas(of.actors.map(actor => html`<${ActorLink} of=${{ type: of.type, actor }} />`))}${of.actors.length === 5 && of.count > 5 && ', …'}</p>
    </div>
    <${Acts} on=${{ filter: filterOf(of) }} />
  </article>`

export function Needs() {
  const [all, error] = useLive('problems', { stale: 0 })
  const say = all && (all.parked
    ? html`${many(all.parked, 'call is', 'calls are')} parked for ${many(all.causes, 'reason')}. <em>Nothing more happens until you decide.</em>`
    : 'Nothing needs a person.')
  return html`
    <${Screen} title="Needs a person" say=${say} error=${error}>
      ${all?.items.toSorted((a, b) => time(a.since) - time(b.since)).map(p => html`<${Cause} key=${p.cause} of=${p} />`)}
      ${all?.causes > all?.items.length && html`<p class="second">These are the ${all.items.length} most frequent reasons.</p>`}
      ${all?.parked === 0 && html`<${Empty} title="Calls that were given up wait here" command="pawl problems">
        So do tells that ended with an error. You run them again, skip them, or answer in their place.<//>`}
    <//>`
}
