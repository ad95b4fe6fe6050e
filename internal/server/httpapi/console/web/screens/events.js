// Events: the newest records of the journal, with the names of operators.
import { Acts, PauseButton } from '../acts.js'
import { actorPath, changed, invocationLink, parameters, pick, query } from '../address.js'
import { now, seesPayloads, useLive } from '../api.js'
import { bytes, clock, duration, many, nanoseconds, time } from '../format.js'
import { methodName } from '../names.js'
import { ActorLink, cut, Empty, Filter, html, Screen, Status, Table, Tabs, useSteady } from '../parts.js'

const names = ['type', 'id', 'method', 'invocation', 'event']
const trouble = ['failure', 'retry', 'park', 'lost']
const isTrouble = e => trouble.includes(e.event) || (e.event === 'action' && Boolean(e.error))
const kinds = [
  ['', 'All'],
  [trouble.join(), 'Errors'],
  ['action', 'Actions'],
  ['resume,redo,try_now,cancel,overrule,pause,unpause,limit,purge', 'Repairs'],
  ['write', 'Writes'],
  ['join,leave,lost,epoch', 'Workers'],
]

function change({ key, entry, old, old_large, value, value_large, removed }) {
  const text = (v, large) => cut(large ? `(${bytes(large.size)}) ${large.head ?? ''}` : JSON.stringify(v) ?? '', 60)
  return html`<span class="pair"><span class="third">${key}${entry !== undefined && `[${entry}]`} </span>
    ${(old !== undefined || old_large) && text(old, old_large) + ' → '}${removed ? 'removed' : text(value, value_large)}</span>`
}

function Detail({ of: e }) {
  if (e.keys) return e.keys.slice(0, 6).map(change)
  if (e.to_type) return `then ${e.to_type}/${e.to_actor} ${methodName(e.to_method)}`
  const words = [e.name, e.why ?? e.error?.message, !e.method?.startsWith('@') && e.form, e.ran_ns && 'ran ' + nanoseconds(e.ran_ns), e.types && 'hosts ' + e.types.join(', '), e.epoch]
  return words.filter(Boolean).join(', ')
}

/** Offers the repair for an event that nothing in the list has followed. */
function Repair({ of: e, rows }) {
  if (e.status === 'parked' && rows.find(x => x.id === e.id) === e) return html`<${Acts} on=${{ ids: [e.id] }} offer=${['resume']} calm />`
  return e.event === 'pause' && rows.find(x => x.path === e.path && x.event.endsWith('pause')) === e &&
    html`<${PauseButton} path=${actorPath(e.type, e.actor)} paused />`
}

export function Events() {
  const present = parameters()
  const filter = pick(present, [...names, 'deep'])
  const [page, error] = useLive('events:latest' + query({ ...filter, values: seesPayloads() }), { every: present.deep ? 60 : 3 })
  const [rows, held] = useSteady(page?.items, e => e.position)
  const bad = rows.filter(isTrouble).length
  const say = page && (rows.length
    ? html`${bad || 'None'} of the last ${many(rows.length, 'event')} ${bad > 1 ? 'are errors' : 'is an error'}.${' '}
      <em>The newest was ${duration(Math.max(1, now() - time(rows[0].time)))} ago.</em>`
    : 'No recent event matches.')
  return html`
    <${Screen} title="Events" say=${say} error=${error}>
      <${Filter} names=${names} example="type:Order  id:17  event:failure,park" />
      <${Tabs} name="event" choices=${kinds} />
      ${rows.length > 0 && html`
        <${Table} class="stack" columns=${['Time', 'Event', 'Actor', 'Method', held ? 'Updates are paused while you use the list' : 'Detail', 'By', '']}>
          ${rows.map(e => html`<tr key=${e.position}>
            <td class="second">${clock(e.time)}</td>
            <td><${Status} of=${e.status ?? { action: e.error ? (e.due ? 'retrying' : 'failed') : 'done', lost: 'failed', pause: 'paused' }[e.event]}>${e.event}<//></td>
            <td>${e.type ? html`<${ActorLink} of=${e} />` : e.component}</td>
            <td>${e.id ? html`<a class="row medium" href=${invocationLink(e.id)}>${methodName(e.method) ?? e.id}</a>` : methodName(e.method)}</td>
            <td class="grow second"><${Detail} of=${e} /></td>
            <td>${e.person}</td>
            <td><${Repair} of=${e} rows=${rows} /></td>
          </tr>`)}
        <//>`}
      ${page && !rows.length && html`<${Empty} title="Each change of the application is an event" command="pawl events -f">
        Requests, outcomes, writes, and the commands of operators with their names.<//>`}
      ${page && rows.length < 100 && !present.deep && html`<p class="pages"><a class="button" href=${changed({ deep: 'true' })}>Search the whole journal</a></p>`}
    <//>`
}
