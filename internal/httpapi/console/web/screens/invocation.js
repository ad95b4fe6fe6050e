// One invocation: a waterfall of all steps from its outermost caller on.
import { Acts, call } from '../acts.js'
import { link, parameters } from '../address.js'
import { useLive } from '../api.js'
import { clock, duration, most, nanoseconds, number, time } from '../format.js'
import { Act, ActorLink, Facts, html, Json, Screen, Status } from '../parts.js'
import { axisOf, foldSiblings, length, rowsOf } from './timeline.js'

function Sentence({ rows, axis }) {
  const { step } = rows[0]
  const last = rows.findLast(r => !r.caller)
  const verb = { done: 'took', failed: 'failed after', canceled: 'was canceled after', parked: 'was parked after', scheduled: 'has been scheduled for' }[last.step.status]
  const [took, how, row] = most(rows.flatMap(r => [
    [r.began - r.sent, r.step.question ? 'waiting for an answer to' : 'in line for', r],
    [length(r.own), 'at work in', r],
    [length(r.retrying), 'trying again in', r],
    [length(r.parked), 'parked at', r],
  ]), ([ms]) => ms)
  return html`${step.method} for <${ActorLink} of=${step} /> ${verb ?? 'has taken'} ${duration(last.end - axis.from)}.${' '}
    ${last.step.status !== 'scheduled' && html`<em>${duration(took)} of it ${how} <${ActorLink} of=${row.step} />.</em>`}`
}

const place = (x, [from, to]) => ({ left: x(from) + '%', width: x(to) - x(from) + '%' })

function Bar({ row, x }) {
  const pieces = (kind, spans) => spans.slice(0, 200).map(span => html`<i class=${kind} style=${place(x, span)} />`)
  return html`<span class="lane">
    ${pieces(row.step.question ? 'person' : 'line', [[row.sent, row.began]])}
    ${row.step.began && pieces('others', [[row.began, row.end]])}
    ${pieces('between', row.retrying)}
    ${pieces(row.step.status === 'failed' ? 'error' : 'own', row.own.filter(([a, b]) => !row.callees.length || x(b) - x(a) > 0.1))}
    ${pieces('person', row.parked)}
    ${pieces('attempt', row.setbacks.map(t => [t, t]))}
  </span>`
}

/** Without folds the axis has four ticks. With folds it has the length of each part. */
function Axis({ axis: { from, to, folds, parts, x } }) {
  const ticks = [0, 1, 2, 3].map(i => from + ((to - from) * i) / 4)
  return html`<div class="axis" aria-hidden="true">
    ${!folds.length && ticks.map((t, i) => html`<span class=${i % 2 ? 'tick wide' : 'tick'} style=${{ left: x(t) + '%' }}>${i ? duration(t - from) : clock(t)}</span>`)}
    ${folds.length > 0 && parts.filter(([a, b]) => x(b) - x(a) > 12).map(p => html`<span style=${place(x, p)}>${duration(length([p]))}</span>`)}
    ${folds.map(f => html`<span class="fold" style=${place(x, f)}>${duration(length([f]))}</span>`)}
  </div>`
}

const Waterfall = ({ rows, axis, chosen }) => html`
  <div class="waterfall">
    <${Axis} axis=${axis} />
    ${foldSiblings(rows, chosen).map(row => {
      const { id, step, depth, method, type, actor, status } = row.step
      return html`
        <a class="row" key="${id} ${step}" data-stay href=${link('invocations/' + id, { step })} aria-current=${row === chosen}>
          <span class="step" style=${{ paddingLeft: 8 + Math.min(depth, 12) * 14 + 'px' }}>
            ${step > 1 && html`<span class="third">then </span>`}
            <span class="medium">${method}${row.equals > 1 && ` × ${number(row.equals)}`}</span> <span class="second">${type}/${actor}</span>
          </span>
          <span class="right second">
            ${status !== 'done' && html`<${Status} of=${status}><span class="unseen">${status}</span><//> `}
            ${duration(row.end - row.sent)}
          </span>
          <${Bar} row=${row} x=${axis.x} />
        </a>`
    })}
  </div>
  <div class="legend">
    ${Object.entries({ line: 'in line', own: 'works', others: 'waits for callees', attempt: 'a failed attempt', person: 'waits for a person' })
      .map(([kind, text]) => html`<span><i class=${kind} />${text}</span>`)}
  </div>`

/** Lists the notes of a step. Attempts in a row with the same error share an entry. */
function Notes({ notes }) {
  const runs = []
  for (const note of notes) {
    const last = runs.at(-1)
    if (note.event === 'retry' && last?.event === 'retry' && last.error === note.error) last.until = note.attempt
    else runs.push({ ...note })
  }
  function title(n) {
    if (n.undo) return html`undone by <a class="medium" href=${link('invocations/' + n.undo.id)}>${n.undo.method} ${n.undo.type}/${n.undo.actor}</a>`
    if (n.event === 'retry') return n.until ? `attempts ${n.attempt} to ${n.until}` : `attempt ${n.attempt}`
    return `${n.event} ${n.name ?? ''}${n.event === 'action' ? ', ' + nanoseconds(n.ran_ns ?? 0) : ''}`
  }
  return html`<h3>On its way</h3><ul class="notes">${runs.map(n => html`
    <li><span class="third">${clock(time(n.time))}</span> ${title(n)}${n.person && ` by ${n.person}`}<p class="second">${n.error}</p></li>`)}</ul>`
}

function Details({ row, first }) {
  const { step } = row
  const [info] = useLive('invocations/' + step.id)
  const over = ['done', 'failed', 'canceled'].includes(info?.status)
  const asking = step.question && step.status === 'waiting' && !step.began
  const some = ms => ms > 0.001 && duration(ms)
  const others = row.end - row.began - length([...row.own, ...row.retrying, ...row.parked])
  return html`
    <div class="side">
      <h2>${step.type}.${step.method}</h2>
      <${Facts} of=${[
        ['Actor', html`<${ActorLink} of=${step} />`],
        ['Status', html`<${Status} of=${step.status} />`],
        ['Why', !step.ended && info?.why],
        ['Asked for', clock(row.sent) + (step.person ? ` by ${step.person}` : '')],
        [step.question ? 'Until the answer' : 'In line', duration(row.began - row.sent)],
        ['Waited for callees', row.callees.length && some(others)],
        ['Tried again', some(length(row.retrying))],
        ['Worked', some(length(row.own))],
        ['Attempts', step.attempts],
        ['Wrote', step.wrote?.join(', ')],
        ['Id', html`<a class="mono" title="Its events" href=${link('events', { invocation: step.id })}>${step.id}</a>`],
      ]} />
      ${asking && html`<div class="buttons"><a class="button main" href=${link('questions', { type: step.type, id: step.actor })}>Its question</a></div>`}
      ${info && !over && !asking && html`<${Acts} on=${{ ids: [step.id] }} offer=${info.status === 'parked' ? undefined : ['answer', 'cancel']} />`}
      ${over && first && html`<div class="buttons"><${Act} onClick=${() => call(first)}>Again with this input…<//></div>`}
      ${row.notes.length > 0 && html`<${Notes} notes=${row.notes} />`}
      ${!step.question && html`<h3>Input</h3><${Json} of=${step.input} />`}
      ${info?.error
        ? html`<h3>Error</h3><pre class="red" tabindex="0">${info.error.detail}${info.error.stack && '\n\n' + info.error.stack}</pre>`
        : html`<h3>Result</h3><${Json} of=${info?.value} absent=${over ? 'nothing' : 'not yet'} />`}
    </div>`
}

export function Invocation({ names: [id] }) {
  const [history, error] = useLive(`invocations/${id}/history`, { every: 1.5, stale: 3, keep: true })
  const frame = { title: id, above: html`<a href=${link('invocations')}>Invocations</a>`, error }
  const rows = history?.steps ? rowsOf(history) : []
  const own = rows.filter(r => r.step.id === id)
  if (!own.length) return html`<${Screen} ...${frame} />`
  const chosen = own.find(r => r.step.step === Number(parameters().step)) ?? own.find(r => r.step.status !== 'done') ?? own[0]
  const axis = axisOf(rows)
  return html`
    <${Screen} ...${frame} say=${html`<${Sentence} rows=${rows} axis=${axis} />`}>
      <div class="split">
        <div>
          <${Waterfall} rows=${rows} axis=${axis} chosen=${chosen} />
          ${history.partial && html`<p class="second">Steps may be missing: there are too many, or the journal no longer has them.</p>`}
        </div>
        <${Details} row=${chosen} first=${history.id === id && chosen.step.step === 1 && chosen.step} />
      </div>
    <//>`
}
