// A story as a waterfall: steps, actions, tells, undos and reminders on one axis of time.
import { link } from '../address.js'
import { seesPayloads } from '../api.js'
import { bytes, clock, duration, many, nextTry, number, percent, sum, time } from '../format.js'
import { callName, methodName, plain } from '../names.js'
import { cut, html, Status } from '../parts.js'
import { foldSiblings, length } from './timeline.js'

export const rowLink = ({ step, action }) => link('invocations/' + step.id, { step: step.step, action: action?.key })

export const StepLink = ({ of, action }) => html`
  <a class="linked" href=${link('invocations/' + of.id, { action })}>${of.method ? callName(of) : of.id}</a>`

/** Says how an outermost step has come about. */
export function Origin({ of: { link: how, caller, undoes, reminder, person } }) {
  const from = caller && html`<${StepLink} of=${caller} action=${undoes} />`
  if (how === 'reminder') return html`fired by the reminder ${reminder}${from && html`, which ${from} has set`}`
  if (!from) return person ? `by ${person}` : 'from outside'
  return html`${{ tell: 'told by', undo: 'an undo of', deferred: 'deferred by', delegate: 'a child of' }[how] ?? 'called by'} ${from}`
}

/** An undo has an id once it is sent. */
export const UndoOf = ({ of }) => (of.id ? html`undone by <${StepLink} of=${of} />` : `undo: ${callName(of)}`)

export const resultOf = action => (!seesPayloads() ? '' : action.size ? `(${bytes(action.size)}) ${action.head ?? ''}…` : JSON.stringify(action.value) ?? '')

function actionFacts({ action: a, step }) {
  const error = a.status !== 'done' && a.failures?.at(-1).error
  return [
    a.status === 'retrying' && !step.ended ? html`<span class="amber">${many(a.tries, 'failed attempt', 'failed attempts')}, ${nextTry(a.next)}</span>` : many(a.tries, 'attempt', 'attempts'),
    html`key <span class="mono key">${a.key}</span>`,
    error ? html`<span class="red">${cut(error, 200)}</span>` : resultOf(a) && html`result <span class="mono">${cut(resultOf(a), 80)}</span>`,
    (a.doubt || (a.status === 'retrying' && step.ended)) && 'it may have happened',
    a.undo && html`<${UndoOf} of=${a.undo} />`,
  ]
}

const foldLink = ({ type, method, sent, fold }, status) =>
  link('invocations', { type, method, status, since: sent, until: new Date(time(fold.until) + 1).toISOString() })

function foldFacts(step) {
  const { count, ended, first, trouble = [] } = step.fold
  const open = count - sum(Object.values(ended))
  const named = (list, look) => list.map(x => html`<a class="linked ${look}" title=${x.error} href=${link('invocations/' + x.id)}>${x.actor}</a> `)
  return [
    html`<b>${number(ended.done ?? 0)} of ${number(count)} done</b>`,
    open > 0 && html`<a class="linked" href=${foldLink(step, 'scheduled,queued,running,waiting,retrying')}>${number(open)} open</a>`,
    ...['failed', 'canceled', 'parked'].filter(s => ended[s]).map(s => html`
      <a class="linked" href=${foldLink(step, s)}>${number(ended[s])} ${s}</a>: ${named(trouble.filter(x => x.status === s), 'red')}`),
    html`first: ${named(first.slice(0, 3), '')}`,
  ]
}

/** Reports whether a step is queued behind one whose own row says why. */
const behindAnother = (step, rows) => step.status === 'queued' &&
  rows.some(({ step: s }) => s.type === step.type && s.actor === step.actor && s.began && !s.ended)

/** Returns the answers and the ended sleeps of a step, in the order of their times. */
function waitFacts({ answers = [], sleeps = [] }) {
  const answer = a => html`received <b>${a.name}</b>${a.person && ` by ${a.person}`}${' '}
    ${a.error ? html`<span class="red">${cut(a.error, 200)}</span>` : html`<span class="mono">${cut(resultOf(a), 120)}</span>`}`
  return [
    ...answers.map(a => [time(a.time), answer(a)]),
    ...sleeps.filter(s => s.ended).map(s => [time(s.ended), html`sleep <b>${s.name}</b> for ${duration(time(s.ended) - time(s.began))}`]),
  ].sort((a, b) => a[0] - b[0]).map(([, fact]) => fact)
}

function stepFacts(row, rows) {
  const { step } = row
  const undone = row.caller && step.undoes && rows.find(r => (r.action?.key ?? r.step.id) === step.undoes && !r.reminder)
  const explained = row.below.some(r => !r.linked && (r.action ? r.action.status === 'retrying' : !r.step.ended))
  return [
    !row.caller && row.chain === row && html`${clock(row.sent)}, <${Origin} of=${step} />`,
    undone && html`undoes <a class="linked" href=${rowLink(undone)}>${undone.action?.name ?? callName(undone.step)}</a>`,
    step.ended ? step.error && html`<span class="red">${cut(plain(step.error), 200)}</span>` : !explained && plain(behindAnother(step, rows) ? step.why?.split(';')[0] : step.why),
    ...waitFacts(step),
    step.undo && html`<${UndoOf} of=${step.undo} />`,
    step.omitted_actions && `${many(step.omitted_actions, 'further action is', 'further actions are')} not shown`,
  ]
}

/** Returns the parts of the line of a row, and the facts below it. */
function describe(row, rows) {
  const { step, action, reminder } = row
  if (action) {
    return { kind: 'action', name: action.name, status: action.status === 'retrying' && step.ended ? 'failed' : action.status, href: rowLink(row), facts: actionFacts(row) }
  }
  if (reminder) {
    const { type, actor, method, due, ended } = reminder
    return {
      kind: 'reminder', name: reminder.reminder, where: callName({ type, actor, method }), status: ended ? 'done' : 'scheduled',
      href: link('schedules', { type, id: actor }), facts: [!ended && (due ? `due at ${clock(due)}` : 'paused')],
    }
  }
  const kind = step.step > 1 ? 'then' : row.caller && (step.link === 'reminder' ? 'firing' : step.link)
  const times = step.fold?.count ?? row.equals
  const name = methodName(step.method) + (times > 1 ? ` × ${number(times)}` : '')
  const status = step.question && step.status === 'waiting' && !step.began ? 'question' : step.status
  if (step.fold) return { kind, name, status, where: step.type, href: foldLink(step), facts: foldFacts(step) }
  return { kind, name, status, where: `${step.type}/${step.actor}`, href: rowLink(row), facts: stepFacts(row, rows) }
}

const place = (x, [from, to]) => ({ left: x(from) + '%', width: x(to) - x(from) + '%' })

function Bar({ row, x, status }) {
  const pieces = (kind, spans) => spans.slice(0, 200).map(span => html`<i class=${kind} style=${place(x, span)} />`)
  const { fold, question, began } = row.step
  if (fold && !row.reminder) {
    const part = (kind, ...statuses) => html`<i class=${kind} style=${{ width: percent(sum(statuses, s => fold.ended[s] ?? 0), fold.count) }} />`
    return html`<span class="lane"><span class="progress" style=${place(x, [row.sent, row.end])}>
      ${part('own', 'done')}${part('error', 'failed', 'canceled')}${part('person', 'parked')}
    </span></span>`
  }
  return html`<span class="lane">
    ${!row.action && pieces(question && !row.reminder ? 'person' : 'line', [[row.sent, row.began]])}
    ${began && row.chain && pieces('others', [[row.began, row.end]])}
    ${pieces('between', row.retrying)}
    ${pieces(status === 'failed' ? 'error' : 'own', row.own.filter(([a, b]) => !row.others?.length || x(b) - x(a) > 0.1))}
    ${pieces('person', [...row.parked, ...row.onDisk])}
    ${pieces('attempt', row.setbacks.map(t => [t, t]))}
  </span>`
}

/** Without folds the axis has four ticks. With folds it has the length of each part. */
function Axis({ axis: { from, to, folds, parts, x } }) {
  const ticks = [0, 1, 2, 3].map(i => from + ((to - from) * i) / 4)
  return html`<div class="axis" aria-hidden="true">
    ${!folds.length && ticks.map((t, i) => html`<span class=${i % 2 ? 'tick wide' : 'tick'} style=${{ left: x(t) + '%' }}>${duration(t - from)}</span>`)}
    ${folds.length > 0 && parts.filter(([a, b]) => x(b) - x(a) > 12).map(p => html`<span style=${place(x, p)}>${duration(length([p]))}</span>`)}
    ${folds.map(f => html`<span class="fold" style=${place(x, f)}>${duration(length([f]))}</span>`)}
  </div>`
}

function Row({ row, rows, axis, chosen }) {
  const { kind, name, where, status, href, facts } = describe(row, rows)
  const indent = { paddingLeft: 8 + Math.min(row.step.depth + (row.chain ? 0 : 1), 12) * 14 + 'px' }
  const shown = facts.filter(Boolean)
  return html`
    <div class=${row === chosen ? 'entry chosen' : 'entry'}>
      <a class="row" data-stay=${chosen && !row.linked ? '' : undefined} href=${href} aria-current=${row === chosen}>
        <span class="step" style=${indent}>
          ${kind && html`<span class="third">${kind} </span>`}<span class="medium">${name}</span> <span class="second">${where}</span>
        </span>
        <span class="right second">
          ${status !== 'done' && html`<${Status} of=${status}><span class="unseen">${status}</span><//> `}
          ${duration(row.end - row.sent)}
        </span>
        <${Bar} row=${row} x=${axis.x} status=${status} />
      </a>
      ${shown.length > 0 && html`<p class="facts" style=${indent}>${shown.map(fact => html`<span>${fact}</span> `)}</p>`}
    </div>`
}

const legend = { line: 'queued', own: 'running', others: 'in a callee or an action', attempt: 'a failed attempt', person: 'waits for an event, sleeps, or is parked' }

export const Story = ({ rows, axis, chosen, partial }) => html`
  <div class="waterfall">
    <${Axis} axis=${axis} />
    ${foldSiblings(rows, chosen).map(row => html`<${Row} row=${row} rows=${rows} axis=${axis} chosen=${chosen} />`)}
  </div>
  <div class="legend">${Object.entries(legend).map(([kind, text]) => html`<span><i class=${kind} />${text}</span>`)}</div>
  ${partial && html`<p class="second">Steps may be missing: there are too many, or they are no longer kept. Open a step to see the steps from there on.</p>`}`
