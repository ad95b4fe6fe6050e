// One actor: its state, its story, its queue, its questions and its reminders.
import { Acts, call, PauseButton, remind } from '../acts.js'
import { changed, invocationLink, link, parameters, query } from '../address.js'
import { now, request, useLive } from '../api.js'
import { attempt, Dialog, open } from '../dialog.js'
import { Field } from '../form.js'
import { clock, duration, many, number, time } from '../format.js'
import { Brief } from '../large.js'
import { methodName, plain } from '../names.js'
import { Act, ActorLink, cut, html, Screen, Status, Table, useSteady } from '../parts.js'
import { Undos } from '../undos.js'
import { answer, Offers } from './questions.js'
import { State } from './state.js'
import { Story } from './story.js'
import { axisOf, rowsOf } from './timeline.js'
import { HolderStatus } from './waits.js'

/** Returns the names of the steps that a purge does not take back, and of the events that it drops. */
async function lossesOfPurge(type, actor, { items, undos = {} }) {
  const run = items.find(({ invocation: i }) => i.run)
  const { steps = [], unreceived = [] } = run ? (await request('GET', `invocations/${run.id}/steps`)).value : {}
  const offers = (await request('GET', 'offers' + query({ type, id: actor, limit: 20 }))).value.items
  const undone = new Set(Object.values(undos).flat().map(u => u.of))
  return {
    effects: steps.filter(s => s.id && !undone.has(s.id) && (s.status === 'done' || s.doubt || s.status === 'retrying')).map(s => s.name),
    events: [...unreceived, ...offers.map(o => o.name)],
  }
}

const purge = ({ path, type, actor }) => attempt(async () => {
  const dry = await request('POST', 'invocations:cancel', { body: { filter: { type, id: actor }, dry_run: true } })
  const undos = Map.groupBy(Object.values(dry.value.undos ?? {}).flat(), u => u.type === type && u.actor === actor)
  const { effects, events } = await lossesOfPurge(type, actor, dry.value)
  const submit = () => request('DELETE', path).then(() => `Purged ${type}/${actor}.`)
  open(html`<${Dialog} title="Purge ${type}/${actor}?" verb="Purge" submit=${submit}>
    <p>This deletes its state, reminders and subscriptions, and cancels ${many(dry.value.items.length, 'invocation')}. It cannot be undone.</p>
    ${undos.has(false) && html`<${Undos} title="This sends" of=${undos.get(false)} />`}
    ${undos.has(true) && html`<${Undos} title="Unless you cancel first, this drops" of=${undos.get(true)} />`}
    ${effects.length > 0 && html`<p>It does not undo these steps: <b>${cut(effects.join(', '), 300)}</b></p>`}
    ${events.length > 0 && html`<p>It drops these unused events: <b>${cut(events.join(', '), 300)}</b></p>`}
    <${Field} label="Type the word purge" required pattern="purge" />
  <//>`)
})

function Doing({ history: { paused, parked, line: [first] = [] }, holder, questions, open }) {
  const step = open.find(s => s.id === first?.id)
  const failing = step?.actions?.find(a => a.status === 'retrying')
  const method = first && html`<a href=${invocationLink(first.id)}>${methodName(first.method)}</a>`
  if (paused) return 'is paused'
  if (failing) return html`keeps trying the action ${failing.name} of ${method}`
  if (first) {
    const limited = step?.why?.includes('waits for the limit') && 'waits for a limit in'
    return html`${{ retrying: 'keeps trying', parked: 'is held by the parked', no_host: 'has no host for' }[holder?.state] ?? (limited || 'runs')} ${method}`
  }
  if (parked) return `has ${many(parked, 'parked call')}`
  if (questions.length) return questions.length > 1 ? `waits for ${questions.length} events` : `waits for the event ${questions[0].name}`
  return open.length ? html`waits to run <a href=${invocationLink(open[0].id)}>${methodName(open[0].method)}</a>` : 'is idle'
}

const lastWords = ({ status, error }) =>
  (status === 'canceled' ? 'Its last call was canceled' + error.replace(/^canceled(: cancell?ed(?= by))?/, '') : 'Its last call has failed: ' + error)

function Sentence({ actor, history, holder, questions, open, last }) {
  const queued = history.paused ? history.pending : history.pending - 1
  const failing = open.flatMap(s => s.actions ?? []).find(a => a.status === 'retrying')
  const joined = !questions.length && open.find(s => s.question)?.why?.replace(/^waits:? /, '')
  const error = open.length ? failing?.failures.at(-1).error ?? joined : last?.error
  const more = holder?.actor && holder.held > queued ? html`In all <a href=${link('waits')}>${many(holder.held, 'call waits', 'calls wait')}</a> for it.`
    : error && cut(open.length ? error : lastWords(last), 120)
  return html`${actor} <${Doing} history=${history} holder=${holder} questions=${questions} open=${open} />${queued > 0 && `, with ${many(queued, 'call')} queued`}.${' '}
    ${more && html`<em>${more}</em>`}`
}

function ActorStory({ story, own }) {
  const rows = rowsOf(story)
  return rows.length > 0 && html`
    <section>
      <h2>Story${story.older && html`<span class="third">of its newest calls</span><a class="end third" href=${link('invocations', own)}>earlier ones</a>`}</h2>
      <${Story} rows=${rows} axis=${axisOf(rows)} partial=${story.partial} />
    </section>`
}

const Questions = ({ of }) => of.length > 0 && html`
  <section>
    <h2>Awaited events</h2>
    ${of.map(q => html`<div class="question-card" key="${q.invocation} ${q.name}">
      <p class="spread"><a class="medium" href=${invocationLink(q.invocation)}>${q.name}</a><span class="second">${duration(now() - time(q.asked))} ago</span></p>
      <p class="why"><${Brief} of=${q.subject} large=${q.subject_large} /></p>
      ${q.expires && html`<p class="why third">expires at ${clock(q.expires)}</p>`}
      <div class="buttons"><${Act} onClick=${() => answer(q)}>Answer…<//><${Acts} on=${{ ids: [q.invocation] }} offer=${['cancel']} /></div>
    </div>`)}
  </section>`

function History({ history: { steps, partial } }) {
  const [rows] = useSteady(steps, s => `${s.id} ${s.step}`)
  return html`
    <section>
      <h2>History${partial && html`<a class="end third" href=${changed({ all: 'true' })}>look further back</a>`}</h2>
      ${!rows.length ? html`<p class="second">No call has ended here in the ${partial && 'newest part of the '}journal.</p>` : html`
        <${Table} columns=${['Ended', 'Status', 'Method', ['Caller', 'wide'], ['Wrote', 'wide'], ['Queued', 'right'], ['Ran', 'right']]}>
          ${rows.map(s => html`<tr key="${s.id} ${s.step}">
            <td class="second">${clock(s.ended)}</td>
            <td><${Status} of=${s.status} /></td>
            <td><a class="row medium" href=${invocationLink(s.id)}>${methodName(s.method)}</a>${s.attempts > 1 && html`<span class="third"> ${s.attempts} attempts</span>`}</td>
            <td class="wide">${s.caller?.type ? html`<${ActorLink} of=${s.caller} />` : s.person ?? html`<span class="third">–</span>`}</td>
            <td class="grow wide third">${s.error ?? s.wrote?.join(', ')}</td>
            <td class="right second">${duration(time(s.began ?? s.ended) - time(s.sent))}</td>
            <td class="right">${duration(time(s.ended) - time(s.began))}</td>
          </tr>`)}
        <//>`}
    </section>`
}

/** The history of an actor counts only its newest parked requests, so the count comes from the filter of the buttons. */
function Parked({ filter }) {
  const [counts] = useLive('invocations:count' + query(filter))
  return counts?.total > 0 && html`<section>
    <h2><a class="plum" href=${link('invocations', filter)}>${number(counts.total)} parked</a></h2>
    <${Acts} on=${{ filter }} count=${counts.total} status="parked" />
  </section>`
}

function Side({ owner, holder, questions, open, history: { at, pending, parked, line = [] } }) {
  const [reminders] = useLive(owner.path + '/reminders', { every: 10 })
  const own = { type: owner.type, id: owner.actor }
  const [offers] = useLive('offers' + query({ ...own, limit: 10 }), { every: 10 })
  const first = open.find(s => s.id === line[0]?.id)
  return html`
    <div class="side">
      <${Questions} of=${questions} />
      <h2>Queue${holder && html`<${HolderStatus} of=${holder} />`}</h2>
      ${holder?.error && html`<p class="why">${holder.error}</p>`}
      ${line.map((c, i) => html`<p class="spread">
        <a href=${invocationLink(c.id)}>${methodName(c.method)} ${c.for && html`<span class="third">for ${plain(c.for)}</span>`}</a>
        <span class="second">${duration(time(at) - time(c.since))}</span>
      </p>
      ${i === 0 && first && first.status !== 'parked' &&
        html`<div class="first-acts"><${Acts} on=${{ ids: [first.id] }} offer=${first.status === 'retrying' ? ['retry', 'cancel'] : ['cancel']} /></div>`}`)}
      ${pending > line.length && html`<a class="third" href=${link('invocations', { ...own, status: 'queued', order: 'oldest' })}>and ${number(pending - line.length)} more</a>`}
      ${!pending && html`<p class="second">It is empty.</p>`}
      ${parked > 0 && html`<${Parked} filter=${{ ...own, status: 'parked' }} />`}
      <${Offers} of=${offers?.items} />
      <section>
        <h2>Reminders<${Act} look="end" onClick=${() => remind(owner)}>Add…<//></h2>
        ${reminders?.items.slice(0, 20).map(r => html`<p class="spread">
          <a href=${link('schedules', own)}>${r.name} <span class="third">${methodName(r.method)}</span></a>
          <span class="second">${r.paused ? 'paused' : 'in ' + duration(time(r.next) - now())}</span>
        </p>`)}
        ${reminders?.items.length === 0 && html`<p class="second">It has none.</p>`}
      </section>
      <section class="buttons">${['invocations', 'events'].map(s => html`<a class="button quiet" href=${link(s, own)}>Its ${s}</a>`)}</section>
    </div>`
}

export function Actor({ names: [rawType, rawID = ''] }) {
  // An id may have any bytes. Requests use it as it is in the address; for people it is decoded leniently.
  const [type, actor] = [rawType, rawID].map(raw => new URLSearchParams('x=' + raw.replace(/[+&]/g, encodeURIComponent)).get('x'))
  const path = `actors/${rawType}/${rawID}`
  const [history, error] = useLive(path + '/history' + query({ all: parameters().all }), { stale: 3 })
  const [waits] = useLive(history?.pending > 0 && 'waits', { stale: 0 })
  const [story] = useLive(path + '/story', { stale: 3 })
  const [asked] = useLive('questions' + query({ type, id: actor, limit: 10 }), { stale: 0 })
  const frame = { title: actor, above: html`<a href=${link('actors', { type })}>${type}</a>`, error }
  if (!history) return html`<${Screen} ...${frame} />`
  const holder = waits?.holders.find(h => h.type === type && h.state !== 'question' && (h.actor === actor || h.missing === type))
  const owner = { path, type, actor, writers: history.writers, busy: history.pending > 0 && !history.paused }
  const here = story?.steps.filter(s => s.type === type && s.actor === actor) ?? []
  const facts = { history, holder, questions: asked?.items ?? [], open: here.filter(s => !s.ended && s.status !== 'scheduled') }
  const last = here.findLast(s => !s.depth)
  const tools = html`<div class="buttons">
    <${Act} look="main" onClick=${() => call({ type, actor })}>Call…<//>
    <${PauseButton} path=${path} paused=${history.paused} />
    <${Act} onClick=${() => purge(owner)}>Purge…<//>
  </div>`
  return html`
    <${Screen} ...${frame} tools=${tools} say=${asked && html`<${Sentence} actor=${`${type}/${actor}`} last=${last} ...${facts} />`}>
      <div class="split">
        <div>
          <h2>State</h2><${State} owner=${owner} />
          ${story && html`<${ActorStory} story=${story} own=${{ type, id: actor }} />`}
          <${History} history=${history} />
        </div>
        <${Side} owner=${owner} ...${facts} />
      </div>
    <//>`
}
