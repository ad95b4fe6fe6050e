// Waits: one band for each holder, with the calls that wait behind it.
import { useRef, useState } from 'preact/hooks'
import { Acts, PauseButton } from '../acts.js'
import { actorPath, changed, go, invocationLink, link, parameters, query } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, many, most, nanoseconds, number, sum, time } from '../format.js'
import { isWorkflow, methodName } from '../names.js'
import { ActorLink, Empty, html, Screen, Status, Table, Tabs } from '../parts.js'
import { linkOf, Picture, scaleFor, titleOf } from './picture.js'

const ages = ['1 s', '10 s', '1 min', '10 min', 'longer']
const keyOf = h => JSON.stringify([h.type, h.actor, h.missing, h.limit, ['question', 'overlap'].indexOf(h.state)])

export function HolderStatus({ of: { state, attempts, tries, action, paused, type, missing } }) {
  if (state === 'limit' && paused) return html`<${Status} of="paused" />`
  if (state === 'overload' || state === 'overlap') return html`<${Status} of="limit">${state === 'overload' ? 'overloaded' : 'waits for an earlier firing'}<//>`
  const words = {
    retrying: action ? `${action}, ${many(tries, 'failed attempt', 'failed attempts')}` : `attempt ${attempts}`,
    no_host: missing === type ? 'no host' : `no host has ${missing}`, queued: 'about to begin', canceled: 'canceled, still running',
  }
  return html`<${Status} of=${state}>${words[state]}<//>`
}

/** A band passes another only if it is a tenth larger, and not while the pointer is on one. */
function useOrder(holders) {
  const last = useRef([])
  const place = h => last.current.indexOf(keyOf(h)) + 1 || 99
  const list = holders.toSorted((a, b) => place(a) - place(b))
  const weight = h => (h.circle ? Infinity : h.held)
  if (!document.querySelector('.band:hover')) {
    for (let i = 1; i < list.length; i++) {
      for (let k = i; k > 0 && weight(list[k]) > 1.1 * weight(list[k - 1]); k--) list.splice(k - 1, 2, list[k], list[k - 1])
    }
  }
  last.current = list.map(keyOf)
  return list
}

function Band({ holder: h, scale, at, past }) {
  const next = time(h.next_attempt) - at
  const when = next > 0 ? `next in ${duration(next)}` : h.began && duration(at - time(h.began))
  const trend = h.grows > 6 ? `its queue grows by ${number(h.grows)} a minute`
    : h.done_in_ns > 1e9 && `its queue is done in about ${nanoseconds(h.done_in_ns)}`
  return html`
    <article class="band ${h.paused ? 'paused' : h.state}">
      <div class="holder">
        <h2><${ActorLink} of=${h} row /></h2>
        <p>
          ${h.id && html`<a href=${invocationLink(h.id)}>${methodName(h.method)}</a> `}<${HolderStatus} of=${h} />
          ${when && html`<span class="second"> · ${when}</span>`}
        </p>
        ${h.why && !h.paused && html`<p class="second">${h.why}</p>`}
        ${h.error && html`<p class="why" title=${h.error}>${h.error}</p>`}
        ${h.circle && html`<p>${h.circle.map(c => html`<a href=${invocationLink(c.id)}>${c.type}/${c.actor}</a> → `)}the first. Cancel one of them.</p>`}
        <p class="second held">${h.held ? html`<b>${number(h.held)}</b> held up, up to ${nanoseconds(h.longest_ns)}` : 'holds up no other call'}</p>
        ${h.outside > 1 && h.outside < h.held && html`<p class="second">for ${number(h.outside)} requests from outside</p>`}
        ${trend && html`<p class="second">${trend}</p>`}
        ${!past && h.state === 'paused' && html`<div class="buttons"><${PauseButton} path=${actorPath(h.type, h.actor)} paused /></div>`}
        ${h.state === 'question' && html`<div class="buttons"><a class="button" href=${link('questions', { type: h.type, id: h.actor })}>Send its event</a></div>`}
        ${!past && ['parked', 'retrying', 'circle'].includes(h.state) &&
          html`<${Acts} on=${{ ids: [h.id] }} offer=${{ parked: ['resume', 'skip'], retrying: ['retry', 'cancel'] }[h.state] ?? ['answer', 'cancel']} calm=${h.state === 'retrying'} />`}
      </div>
      <div class="gate" />
      <${Picture} holder=${h} scale=${scale} />
    </article>`
}

const Legend = ({ scale }) => html`
  <div class="legend" data-calls=${scale.calls}>
    <span><i class="age2" />waits for a callee</span>
    <span><i class="age2 hollow" />queued</span>
    ${scale.calls > 1 && html`<b>a mark is ${number(scale.calls)} calls</b>`}
    <span class="end third">waited less than${ages.map((age, i) => html`<i class="age${i}" />${age}`)}</span>
  </div>`

const AsTable = ({ holders }) => html`
  <${Table} columns=${['Held up by', 'Calls', ['for a callee', 'right'], ['queued', 'right'],
    ...ages.map((age, i) => [i < 4 ? 'under ' + age : age, 'right wide'])]}>
    ${holders.flatMap(h => h.groups.map(g => html`<tr>
      <td><${ActorLink} of=${h} /></td>
      <td class="grow"><a class="row" href=${linkOf(g, h)}>${'← '.repeat(g.depth)}${titleOf(g)}</a></td>
      <td class="right">${number(g.begun.count)}</td>
      <td class="right">${number(g.line.count)}</td>
      ${ages.map((_, i) => html`<td class="right wide second">${number(g.begun.ages[i] + g.line.ages[i])}</td>`)}
    </tr>`))}
  <//>`

/** The number of waiting calls over ten minutes. Pointing shows the picture of a moment; a click or the arrow keys keep it. */
function Past({ waits, at, preview }) {
  const kept = waits.past ?? []
  const points = at ? kept : [...kept, waits]
  const top = Math.max(0, ...points.map(p => p.waiting))
  const x = when => 100 - (now() - time(when)) / 6000
  const outline = points.map(p => `L${x(p.at)} ${40 - (38 * p.waiting) / Math.max(top, 10)}`).join('')
  const pointed = event => {
    const box = event.currentTarget.getBoundingClientRect()
    const where = (100 * (event.clientX - box.left)) / box.width
    return where < 99.5 ? most(kept, p => -Math.abs(x(p.at) - where))?.at : ''
  }
  const keep = at => go(changed({ at }), { replace: true })
  return html`
    <div class="past">
      <svg viewBox="0 0 100 40" preserveAspectRatio="none" aria-hidden="true"
        onPointerMove=${event => preview(pointed(event))} onPointerLeave=${() => preview('')} onClick=${event => keep(pointed(event))}>
        <path class="marks-over-time" d=${points.length ? `M${x(points[0].at)} 40${outline}H100V40z` : ''} />
        ${at && html`<path class="moment" d="M${x(waits.at)} 0V40" />`}
      </svg>
      <input class="unseen" type="range" aria-label="Moment" aria-valuetext=${at ? clock(waits.at) : 'now'} max=${kept.length}
        value=${at ? kept.findIndex(p => p.at === at) : kept.length} onInput=${event => keep(kept[event.target.value]?.at)} />
      <span>10 min ago</span><span>${number(top)} at most</span><span class="right">now</span>
    </div>`
}

const Spells = ({ spells }) => html`
  <section>
    <h2>Held others up in the last 10 minutes</h2>
    <${Table} columns=${['Actor', 'Since', ['for', 'right'], ['calls at once', 'right'], ['longest wait', 'right wide'], ['Why', 'wide']]}>
      ${spells.map(s => html`<tr>
        <td><${ActorLink} of=${s} /></td>
        <td><a class="row second" href=${changed({ at: s.peak.at })}>${clock(s.from)}</a></td>
        <td class="right">${duration(time(s.to) - time(s.from))}</td>
        <td class="right strong">${number(s.peak.waiting)}</td>
        <td class="right wide">${nanoseconds(s.longest_ns)}</td>
        <td class="grow third wide">${s.error || html`<${Status} of=${s.state} />`}</td>
      </tr>`)}
    <//>
  </section>`

function Sentence({ waits: { holders, waiting, retrying, more, at }, past }) {
  const [first] = holders
  const then = past && html`<em>At ${clock(at)}:</em>${' '}`
  if (!waiting && retrying) return html`${then}<a href=${link('problems')}>${many(retrying, 'call keeps', 'calls keep')} failing</a>. <em>No other call waits for ${retrying > 1 ? 'them' : 'it'}.</em>`
  if (!waiting) return html`${then}No call is held up. ${first && html`<em><${ActorLink} of=${first} /> is running${isWorkflow(first) ? '' : ' ' + methodName(first.method)}.</em>`}`
  const others = holders.filter(h => h.held).length - 1 + (holders.at(-1).held && more)
  return html`${then}<${ActorLink} of=${first} /> ${first.missing && 'has no host, and '}${first.paused && 'is paused, and '}holds up ${many(first.held, 'call')}.${' '}
    <em>${others ? `${many(waiting - first.held, 'other waits', 'others wait')} for ${many(others, 'more actor')}.` : 'No other call waits.'}</em>`
}

export function Waits() {
  const [pointed, preview] = useState('')
  const at = pointed || parameters().at
  const [waits, error] = useLive('waits' + query({ at }), { every: 1.5, stale: 0, keep: true })
  const shown = useOrder(waits?.holders.slice(0, 12) ?? [])
  const tools = html`
    ${parameters().at && html`<a class="button" href=${link('waits')}>Back to now</a>`}
    <${Tabs} name="as" choices=${[['', 'picture'], ['table', 'as a table']]} />`
  if (!waits) return html`<${Screen} title="Waits" tools=${tools} error=${error} />`
  const scale = scaleFor(waits.waiting)
  const rest = waits.holders.length + waits.more - shown.length
  return html`
    <${Screen} title="Waits" tools=${tools} say=${html`<${Sentence} waits=${waits} past=${at} />`}>
      <${Past} waits=${waits} at=${at} preview=${preview} />
      ${!shown.length ? html`<${Empty} title="Every call goes straight through" command="pawl actors pause TYPE/ID">
          When one has to wait, you see here which actor it waits for, and the calls behind it. To try it, pause an actor and call it.<//>`
        : parameters().as ? html`<${AsTable} holders=${shown} />`
        : html`<${Legend} scale=${scale} />
          ${shown.map(h => html`<${Band} key=${keyOf(h)} holder=${h} scale=${scale} at=${time(waits.at)} past=${at} />`)}`}
      ${rest > 0 && html`<p class="second">${many(rest, 'more actor holds', 'more actors hold')} up ${many(waits.waiting - sum(shown, h => h.held), 'call')}.
        ${waits.retrying > 0 && html` <a class="linked" href=${link('problems')}>Problems</a> groups the ${number(waits.retrying)} that keep failing.`}</p>`}
      ${waits.backlog > 0 && html`<p class="second">${many(waits.backlog, 'more tell is', 'more tells are')} queued on disk.</p>`}
      ${waits.spells && html`<${Spells} spells=${waits.spells} />`}
    <//>`
}
