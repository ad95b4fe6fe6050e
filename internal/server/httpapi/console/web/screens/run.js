// One run of a workflow: its status, the buttons that repair it, and its timeline.
import { Acts } from '../acts.js'
import { actorPath, invocationLink, link, query, segment } from '../address.js'
import { mayAct, now, root, useLive } from '../api.js'
import { Advice, Fixes, Trouble } from '../difference.js'
import { clock, duration, many, nextTry, time, whenNext } from '../format.js'
import { Whole } from '../large.js'
import { codeName, isOver, plain, runLink, workflowLink } from '../names.js'
import { commas, Facts, html, Screen, Status } from '../parts.js'
import { ChooseButton, exactStep, RedoButton } from '../redo.js'
import { SettleButton } from '../settle.js'
import { ReportButtons, reportText } from './reports.js'
import { Timeline } from './steps.js'

/** Reports whether the code of a stopped run has passed its last step. */
const isPast = (run, step) => step?.status === 'done' && !run.differs

function doing(run, step) {
  const at = run.at && html` ${isPast(run, step) ? 'after' : 'at'} ${commas(run.at.slice(0, 3).map(name => html`<b>${name}</b>`))}`
  const took = duration(time(run.ended) - time(run.due ?? run.created))
  switch (run.status) {
    case 'done': return `is done after ${took}`
    case 'canceled': return `was canceled after ${took}`
    case 'failed': return html`has failed${at}`
    case 'parked': return html`is parked${at}`
    case 'retrying': return html`keeps failing${at}`
    case 'scheduled': return `starts at ${clock(run.due)}`
    case 'waiting':
      if (run.at?.length === 1 && step?.kind === 'sleep') return html`sleeps${at}`
      return run.at ? html`waits for ${run.at.length > 3 ? many(run.at.length, 'step') + (run.at.length === 20 ? ' or more' : '') : commas(run.at.map(name => html`<b>${name}</b>`))}` : 'waits'
    default: return html`is ${run.status}${at}`
  }
}

function afterthought(run, step, { steps = [], undos = [] }) {
  const sent = undos.filter(u => u.status && !u.finally)
  const open = sent.filter(u => u.status !== 'done')
  if (open.length) return `The undo ${codeName(open[0])} is ${open[0].status}.`
  if (sent.length) return sent.length > 2 ? `${sent.length} steps are undone.` : `${sent.map(u => steps[u.step].name).join(' and ')} ${sent.length > 1 ? 'are' : 'is'} undone.`
  if (run.status === 'parked') return run.differs ? 'The code does not match its recorded steps (nondeterministic replay).' : 'It waits for your decision.'
  if (run.status === 'retrying' && run.tries) return `${many(run.tries, 'failed attempt', 'failed attempts')}, ${nextTry(run.next_attempt)}.`
  if (run.status !== 'waiting') return !isOver(run.status) && !run.why?.startsWith('since') && run.status !== 'scheduled' && plain(run.why)
  return step?.kind === 'sleep' ? `It continues ${whenNext(step.until)}.` : run.at_since && `It has waited for ${duration(now() - time(run.at_since))}.`
}

/** A failed child is redone through its parent, and a cancel is final. */
const mayRedo = run => ['parked', 'waiting', 'retrying', 'done'].includes(run.status) || (run.status === 'failed' && !run.delegate_of)
  || (run.status === 'canceled' && time(run.ended) >= time(run.deadline))

function Buttons({ run, step }) {
  const on = { ids: [run.id] }
  const act = run.advice?.act
  if (act === 'choose') return html`<${Acts} on=${on} offer=${['cancel']}><${ChooseButton} on=${on} /><//>`
  const offer = { parked: ['resume'], retrying: ['retry'], waiting: run.sleeps_until ? ['wake'] : [] }[run.status] ?? []
  const from = ['parked', 'failed'].includes(run.status) && !isPast(run, step) && step?.name
  return html`
    <${Acts} on=${on} calm=${['deploy', 'settle'].includes(act)} offer=${isOver(run.status) ? [] : [...offer, 'cancel']}>
      ${run.status === 'waiting' && step?.kind === 'question' && html`<a class="button main" href=${link('questions', { type: run.type, id: run.actor })}>Answer…</a>`}
      <${SettleButton} of=${run} />
      ${mayRedo(run) && html`<${RedoButton} on=${on} from=${from ? exactStep(from) : ''} look=${act === 'redo' ? 'main' : ''}>${from ? `Redo from ${from}…` : 'Redo…'}<//>`}
    <//>`
}

const RunsWith = ({ filter, children }) => html`<a class="linked" href=${link('runs', filter)}>${children}</a>`

function About({ run }) {
  const { type, actor, release, labels } = run
  const [parent] = useLive(run.delegate_of && 'invocations/' + run.delegate_of, { every: 60 })
  const escaped = text => text.replace(/[%,=]/g, encodeURIComponent)
  const label = pair => html`<${RunsWith} filter=${{ label: pair.map(escaped).join('=') }}>${pair.join('=')}<//>`
  return html`
    <div class="side">
      <${Facts} of=${[
        ['Status', html`<${Status} of=${run.status} />`],
        ['Why', !isOver(run.status) && !run.error && plain(run.why)],
        ['Child of', run.delegate_of && html`<a class="linked" href=${parent?.run ? runLink(parent) : invocationLink(run.delegate_of)}>${parent ? `${parent.type}/${parent.actor}` : run.delegate_of}</a>`],
        ['Labels', labels && commas(Object.entries(labels).map(label))],
        ['Begun by', release && html`<${RunsWith} filter=${{ type, release }}>${release}<//>`],
        ['Started', clock(run.created)],
        ['Deadline', !isOver(run.status) && run.deadline && clock(run.deadline)],
        [run.status === 'parked' ? 'Parked' : 'Ended', run.ended && clock(run.ended)],
        ['Tail calls', run.step - 1],
      ]} />
      ${(run.input !== undefined || run.input_large || !isOver(run.status)) && html`<h3>Input</h3><${Whole} of=${run.input} large=${run.input_large} path="invocations/${run.id}/input" />`}
      ${run.status === 'done' && html`<h3>Result</h3><${Whole} of=${run.value} large=${run.value_large} path="invocations/${run.id}/outcome" />`}
      <ul class="further">
        <li><a class="linked" href=${runLink(run, { history: '1' })}>History, with each attempt and each command of an operator</a></li>
        <li><a class="linked" href=${link(actorPath(type, actor))}>Unused events, pause and purge</a></li>
        ${!isOver(run.status) && mayAct() && html`<li><a class="linked" href=${`${root}invocations/${run.id}/saved`} download=${`${type}-${actor}.json`}
          title="Keep the file as private as a backup">Save for a replay</a></li>`}
      </ul>
    </div>`
}

/** The reports about a run. Most have the run's actor, and those with an undo the actor of that undo. */
function Reports({ run }) {
  const [problems] = useLive('problems', { every: 5 })
  const [page] = useLive(problems?.reports && 'invocations' + query({ only: 'reports', limit: 1000 }), { every: 5 })
  return page?.items.filter(x => x.report?.of.id === run.id).slice(0, 10).map(x => html`
    <div class="banner" key=${x.id}><span><b>Report:</b> ${reportText(x.error.detail)}</span><${ReportButtons} of=${x} on=${{ ids: [x.id] }} /></div>`)
}

export const runPath = ([type, actor]) => `invocations/${type}${segment('/')}${actor}`

export function Run({ run }) {
  const [timeline = {}] = useLive(`invocations/${run.id}/steps`, { every: 1.5, stale: 3 })
  const above = html`<a href=${link('workflows')}>Workflows</a><span class="third"> / </span><a href=${workflowLink(run.type)}>${run.type}</a>`
  const step = timeline.steps?.findLast(s => s.name === run.at?.[0])
  const say = html`${run.type}/${run.actor} ${doing(run, step)}. <em>${afterthought(run, step, timeline)}</em>`
  const trouble = run.error?.detail ?? run.last_error
  return html`
    <${Screen} title=${run.actor} above=${above} say=${say} tools=${html`<${Buttons} run=${run} step=${step} />`}>
      <${Reports} run=${run} />
      ${trouble && html`<div class="run-trouble"><${Advice} of=${run.advice} /><${Trouble} text=${trouble} stack=${run.error?.stack} data=${run.error?.data} />
        ${run.status === 'parked' && html`<${Fixes} of=${run.error} />`}</div>`}
      <div class="split">
        <div>${timeline.steps && html`<${Timeline} run=${run} of=${timeline} mayRedo=${mayRedo(run)} />`}</div>
        <${About} run=${run} />
      </div>
    <//>`
}
