// One invocation: its story from the outermost caller on, and the details of one row.
import { Acts, callAgain, offerForHeld } from '../acts.js'
import { link, parameters } from '../address.js'
import { useLive } from '../api.js'
import { Advice, Trouble } from '../difference.js'
import { clock, duration, most, nanoseconds, nextTry, number, time } from '../format.js'
import { largeResult, Whole } from '../large.js'
import { callName, codeName, methodName, plain, runLink } from '../names.js'
import { Act, ActorLink, commas, Facts, html, Screen, Status } from '../parts.js'
import { SettleButton } from '../settle.js'
import { ReportButtons, reportText, SourceLink } from './reports.js'
import { Run, runPath } from './run.js'
import { Origin, rowLink, StepLink, Story, UndoOf } from './story.js'
import { axisOf, length, rowsOf } from './timeline.js'

function Sentence({ rows }) {
  const { step, sent } = rows[0]
  const last = rows.findLast(r => !r.caller)
  const verb = { done: 'took', failed: 'failed after', canceled: 'was canceled after', parked: 'was parked after', scheduled: 'has been scheduled for' }[last.step.status]
  const [took, how, row] = most(rows.filter(r => !r.linked).flatMap(r => [
    [r.began - r.sent, r.step.question ? 'waiting for an event in' : 'queued for', r],
    [length(r.own), 'running in', r],
    [length(r.retrying), 'retrying in', r],
    [length(r.parked), 'parked at', r],
    [length(r.onDisk), 'waiting on disk in', r],
  ]), ([ms]) => ms)
  const { fold, link: kind } = rows.find(r => r.step.fold && r.step.status !== 'done')?.step ?? {}
  const where = row.action ? html`the action <a href=${rowLink(row)}>${row.action.name}</a>` : html`<${ActorLink} of=${row.step} />`
  return html`${step.method.startsWith('@') ? `The ${methodName(step.method)} ` : `${step.method} for `}<${ActorLink} of=${step} /> ${verb ?? 'has taken'} ${duration(last.end - sent)}.${' '}
    ${fold ? html`<em>${number(fold.ended.done ?? 0)} of its ${number(fold.count)} ${kind === 'reminder' ? 'firing' : kind}s are done.</em>`
      : last.step.status !== 'scheduled' && html`<em>${duration(took)} of it ${how} ${where}.</em>`}`
}

/** Merges neighbours for which `same` holds: the first gets the last as `until`. */
function runsOf(list, same) {
  const runs = []
  for (const x of list) {
    if (runs.length && same(runs.at(-1), x)) runs.at(-1).until = x
    else runs.push({ ...x })
  }
  return runs
}

const Events = ({ title, of }) => of.length > 0 && html`<h3>${title}</h3><ul class="notes">${of.map(n => html`
  <li><span class="third">${clock(time(n.time))}</span> ${n.title}${n.person && ` by ${n.person}`}<p class="second">${n.error}</p></li>`)}</ul>`

const eventWords = { try_now: 'try now', stop: 'cancel requested:', overrule: 'ended by an operator', ask: 'wait for an event', due: 'became due' }

function notesOf(row) {
  const own = row.notes.filter(n => n.event !== 'action' && n.event !== 'begin')
  return runsOf(own, (a, b) => a.event === 'retry' && b.event === 'retry' && a.error === b.error).map(n => ({
    ...n,
    title: n.undo ? html`undone by <${StepLink} of=${n.undo} />`
      : n.event === 'retry' ? (n.until ? `attempts ${n.attempt} to ${n.until.attempt}` : `attempt ${n.attempt}`)
      : `${eventWords[n.event] ?? n.event} ${n.name ?? ''}`,
  }))
}

function ActionDetails({ row: { action: a, step } }) {
  const waits = a.status === 'retrying' && !step.ended
  const tries = runsOf(a.failures ?? [], (x, y) => x.error === y.error).map(t => ({ ...t, title: t.until ? `attempts ${t.try} to ${t.until.try}` : `attempt ${t.try}` }))
  return html`
    <div class="side">
      <h2>Action ${a.name}</h2>
      <${Facts} of=${[
        ['Of', html`<${StepLink} of=${step} />`],
        ['Status', html`<${Status} of=${a.status === 'retrying' && !waits ? 'failed' : a.status} />${a.doubt && ', but an earlier attempt may have happened'}`],
        ['Key', html`<span class="mono key">${a.key}</span>`],
        ['Began', clock(a.began)],
        ['Attempts', a.tries + (waits ? ', ' + nextTry(a.next) : '')],
        ['Last attempt took', nanoseconds(a.ran_ns)],
        ['Undo', a.undo && (a.undo.id ? html`<${UndoOf} of=${a.undo} />` : `${callName(a.undo)}, if the call fails`)],
      ]} />
      ${waits && html`<${Acts} on=${{ ids: [step.id] }} offer=${['retry', 'cancel']} />`}
      <${Events} title="Failed attempts of the action" of=${tries} />
      ${a.status === 'done' && html`<h3>Result</h3><${Whole} of=${a.value} large=${largeResult(a)} path="invocations/${step.id}/steps/${a.key}" />`}
    </div>`
}

/** Names some of the questions and delegates that a step waits for. */
const Parts = ({ of }) => commas(of.map(p => (p.delegate ? html`<a class="linked" href=${link('invocations/' + p.delegate)}>${p.name}</a>` : p.name)))

function StepDetails({ row, info, first }) {
  const { step } = row
  const over = ['done', 'failed', 'canceled'].includes(info?.status)
  const asking = step.question && step.status === 'waiting' && !step.began
  const some = ms => ms > 0.001 && duration(ms)
  return html`
    <div class="side">
      <h2>${codeName(step)}</h2>
      <${Facts} of=${[
        ['Actor', html`<${ActorLink} of=${step} />`],
        ['Status', html`<${Status} of=${step.status} />`],
        ['Why', !step.ended && plain(info?.why)],
        ['Effects that stand', step.status === 'parked' && info?.hold?.effects?.join('; ')],
        ['The code lacks', step.status === 'parked' && info?.hold?.lost?.join(', ')],
        ['Not recorded', step.status === 'parked' && info?.hold?.writes?.join(', ')],
        ['No answer from', asking && info?.progress?.open && html`<${Parts} of=${info.progress.open} />`],
        ['Errors from', asking && info?.progress?.failures && html`<${Parts} of=${info.progress.failures} />`],
        ['Created', clock(row.sent) + (step.person ? ` by ${step.person}` : '')],
        ['Origin', (step.caller || step.reminder) && html`<${Origin} of=${step} />`],
        ['Deadline', !over && info?.deadline && clock(info.deadline)],
        [step.question ? 'Until the event' : 'Queued', duration(row.began - row.sent)],
        ['Callees, actions', row.others.length && some(row.end - row.began - length([...row.own, ...row.retrying, ...row.parked, ...row.onDisk]))],
        ['Waiting on disk', some(length(row.onDisk))],
        ['Retrying', some(length(row.retrying))],
        ['Running', some(length(row.own))],
        ['Attempts', step.attempts],
        ['Wrote', step.wrote?.join(', ')],
        ['Id', html`<a class="mono" title="Its events" href=${link('events', { invocation: step.id })}>${step.id}</a>`],
      ]} />
      ${asking && html`<div class="buttons">
        ${(!info?.progress || info.progress.open?.some(p => !p.delegate)) &&
          html`<a class="button main" href=${link('questions', { type: step.type, id: step.actor })}>Send its event</a>`}
        <${Acts} on=${{ ids: [step.id] }} offer=${['cancel']} />
      </div>`}
      ${(info?.passed || info?.hold) && html`<${Advice} of=${info.advice} />`}
      ${info && !over && !asking && html`<${Acts} on=${{ ids: [step.id] }} status=${info.status} calm=${info.passed}
        offer=${info.hold && [...offerForHeld(info.hold), 'answer']}><${SettleButton} of=${info} /><//>`}
      ${over && first && !first.method.startsWith('@') && html`<div class="buttons"><${Act} onClick=${() => callAgain(first)}>Call again with this input…<//></div>`}
      <${Events} title="Events" of=${notesOf(row)} />
      ${!step.question && html`<h3>Input</h3><${Whole} of=${step.input} large=${step.input_large} path="invocations/${step.id}/input?step=${step.step}" />`}
      ${!info?.error && html`<h3>Result</h3><${Whole} of=${info?.value} large=${info?.value_large} path="invocations/${step.id}/outcome" absent=${over ? 'nothing' : 'not yet'} />`}
    </div>`
}

const Report = ({ of: x }) => html`
  <${Screen} title="Report" above=${html`<a href=${link('reports')}>Reports</a>`} say=${html`A report about <${SourceLink} of=${x.report.of} look="" /> waits for your decision.`}
    tools=${html`<${ReportButtons} of=${x} on=${{ ids: [x.id] }} />`}>
    <div class="run-trouble"><${Trouble} text=${x.report.code === 'input_differs' ? x.error.detail : reportText(x.error.detail)} data=${x.error.data} /></div>
    <${Facts} of=${[['Since', clock(x.created)], ['Undo', x.report.undo && callName(x)], ['Key', !['unused_event', 'replaced_run', 'partly_done'].includes(x.report.code) && html`<span class="mono key">${x.undoes}</span>`]]} />
    ${(x.input !== undefined || x.input_large) && html`<h3>${x.report.undo ? 'Input of the undo' : 'Value'}</h3><${Whole} of=${x.input} large=${x.input_large} path="invocations/${x.id}/input" />`}
  <//>`

function StoryOf({ path, info }) {
  const [story, error] = useLive(path + '/story', { every: 1.5, stale: 3, keep: true })
  const id = info?.id ?? path.split('/')[1]
  const frame = info?.run ? { title: 'History', above: html`<a href=${runLink(info)}>${callName(info)}</a>`, error }
    : { title: id, above: html`<a href=${link('invocations')}>Invocations</a>`, error }
  const rows = story?.steps ? rowsOf(story) : []
  const own = rows.filter(r => r.chain && r.step.id === id)
  if (!own.length) return html`<${Screen} ...${frame} />`
  const { step, action } = parameters()
  const chosen = (action && rows.find(r => r.action?.key === action))
    || (own.find(r => r.step.step === Number(step)) ?? own.find(r => r.step.status !== 'done') ?? own[0])
  return html`
    <${Screen} ...${frame} say=${html`<${Sentence} rows=${rows} />`}>
      ${info?.error && html`<pre class="trace" tabindex="0"><span class="red">${plain(info.error.detail)}</span>${info.error.stack && '\n\n' + info.error.stack}</pre>`}
      <div class="split">
        <div><${Story} rows=${rows} axis=${axisOf(rows)} chosen=${chosen} partial=${story.partial} /></div>
        ${chosen.action ? html`<${ActionDetails} row=${chosen} />`
          : html`<${StepDetails} row=${chosen} info=${info} first=${story.id === id && chosen.step.step === 1 && chosen.step} />`}
      </div>
    <//>`
}

/** The page of an id, or of the two names of a run. A run has its timeline, unless the address names a part of its story. */
export function Invocation({ names }) {
  const path = names.length > 1 ? runPath(names) : 'invocations/' + names[0]
  const [info, error] = useLive(path, { every: 1.5, stale: 3 })
  const { history, step } = parameters()
  if (info?.report) return html`<${Report} of=${info} />`
  if (info?.run && !history && !step) return html`<${Run} key=${info.id} run=${info} />`
  if (!info && (names.length > 1 || !(error || step))) return html`<${Screen} title=${decodeURIComponent(names.join('/'))} error=${error} />`
  return html`<${StoryOf} path=${path} info=${info} />`
}
