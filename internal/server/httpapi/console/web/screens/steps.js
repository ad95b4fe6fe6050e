// The timeline of a run: its steps, its children and its undos on one axis. They come from the run's record, however old that is.
import { useState } from 'preact/hooks'
import { changed, invocationLink, parameters, segment } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, nextTry, number, time } from '../format.js'
import { Brief, largeResult, Whole } from '../large.js'
import { codeName, isOver, plain, runLink } from '../names.js'
import { Facts, html, Json, Short, Status } from '../parts.js'
import { exactStep, RedoButton } from '../redo.js'

const newest = 100 // steps are shown unless all are asked for
const deepest = 4 // levels of children

const isLive = s => ['running', 'waiting', 'retrying'].includes(s.status)
const endOf = s => time(s.ended) ?? (isLive(s) ? now() : time(s.began))

/**
 * Returns the function from a time to its place on the axis, in percent. Each period between two events gets the logarithm of its
 * length, so that an action of 20 ms stays visible beside a sleep of 30 days.
 */
function axisOf(spans) {
  const times = [...new Set(spans.filter(s => s.began).flatMap(s => [time(s.began), endOf(s)]))].sort((a, b) => a - b)
  const places = [0]
  for (let i = 1; i < times.length; i++) places.push(places[i - 1] + Math.log2(1 + (times[i] - times[i - 1]) / 5))
  return t => {
    const i = Math.max(0, times.findLastIndex(x => x <= t))
    const within = i + 1 < times.length ? Math.max(0, t - times[i]) / (times[i + 1] - times[i]) : 0
    return (100 * (places[i] + within * ((places[i + 1] ?? 0) - places[i]))) / (places.at(-1) || 1)
  }
}

function Remark({ of: s }) {
  const error = plain(s.error)?.replace(/^action ".*?": /, '')
  const progress = s.progress !== undefined && !isOver(s.status) && html`<span class="tag">progress</span><${Short} of=${s.progress} /> `
  if (s.status === 'retrying') return html`${progress}<span class="amber">${error}; ${nextTry(s.until)}</span>`
  if (progress) return progress
  if (s.until) return `until ${clock(s.until)}`
  if (error) return html`<span class=${s.status === 'canceled' ? '' : 'red'}>${error}</span>`
  return s.doubt ? 'it may have happened' : s.value !== null && html`<${Brief} of=${s.value} large=${largeResult(s)} />`
}

function Line({ of: s, x, depth, look = '', name, remark, ...rest }) {
  const took = s.began ? Math.max(0, endOf(s) - time(s.began)) : 0
  const Tag = rest.href ? 'a' : 'button'
  return html`
    <${Tag} class="row plain moment-row ${look}" ...${rest}>
      <span class="step" style=${{ paddingLeft: 18 * depth + 'px' }}>
        <${Status} of=${s.status}><span class="unseen">${s.status}</span><//> <span class="medium step-name">${name}</span> <span class="third">${s.kind}</span>
      </span>
      <span class="remark second">${remark}</span>
      <span class="right second">${s.tries > 1 && html`<span class="amber">${s.tries} attempts </span>`}${took > 0 && duration(took)}</span>
      <span class="span-of-step">${s.began && html`<i data-kind=${s.kind} data-status=${s.status} style=${{ left: x(time(s.began)) + '%', width: x(endOf(s)) - x(time(s.began)) + '%' }} />`}</span>
    <//>`
}

const Details = ({ of: s, run, undo, redo }) => html`
  <div class="opened">
    <${Facts} of=${[
      ['Began', clock(s.began)],
      ['Ended', s.ended && clock(s.ended)],
      s.kind === 'action' ? ['Key', html`<span class="mono key">${s.id}</span>`] : ['Id', s.id && html`<a class="mono linked" href=${invocationLink(s.id)}>${s.id}</a>`],
      ['Input', s.excerpt ? html`<pre tabindex="0">${s.excerpt}</pre>` : s.input !== undefined && html`<${Json} of=${s.input} />`],
      ['Progress', s.progress !== undefined && html`<${Json} of=${s.progress} />`],
      ['Result', s.status === 'done' && s.kind !== 'sleep' && html`<${Whole} of=${s.value} large=${largeResult(s)} path="invocations/${run.id}/steps/${segment(s.name)}?kind=${s.kind}" />`],
      ['Error', plain(s.error)],
      ['In doubt', s.doubt && 'It may have happened.'],
      ['Settled', s.settled],
      ['Undo', undo && `${codeName(undo)}, ${undo.status ? (undo.status === 'done' ? 'done' : 'sent, and ' + undo.status) : undo.finally ? 'at every end of the run' : 'if the run fails'}`],
    ]} />
    ${redo && html`<div class="buttons"><${RedoButton} on=${{ ids: [redo.id] }} from=${redo.from}>Redo from ${s.name}…<//></div>`}
  </div>`

/** The steps of a child, below its row. A child that is a method has none. */
function Child({ id, depth, ...shared }) {
  const [child] = useLive('invocations/' + id, { every: 3 })
  const [timeline] = useLive(child?.run && `invocations/${id}/steps`, { every: 3 })
  return timeline && html`
    <p class="child" style=${{ paddingLeft: 8 + 18 * depth + 'px' }}><span class="third">its run </span><a class="linked" href=${runLink(child)}>${child.type}/${child.actor}</a></p>
    <${Steps} run=${child} of=${timeline} depth=${depth} ...${shared} />`
}

function Steps({ run, of: { steps, undos = [] }, x, depth, redo, from = Math.max(0, steps.length - newest) }) {
  const [flipped, setFlipped] = useState({})
  const hasStopped = ['parked', 'failed'].includes(run.status)
  const undoOf = new Map(undos.map(u => [u.step, u]))
  const delegates = steps.filter(s => s.kind === 'delegate')
  const inTrouble = delegates.filter(s => run.at?.includes(s.name) && s.status !== 'done').slice(0, 3)
  function row(s, i) {
    const key = `${s.kind} ${s.name}`
    const undo = undoOf.get(from + i)
    const here = run.at?.includes(s.name)
    const undone = undo?.status === 'done' && !undo.finally
    const showsChild = s.kind === 'delegate' && depth < deepest && (flipped[key] || delegates.length <= 3 || inTrouble.includes(s))
    const remark = html`${here && hasStopped && html`<span class="tag stop">${run.differs ? 'differs' : s.status === 'done' ? 'stopped after this' : 'stopped here'}</span>`}${undone && html`<span class="tag">undone</span>`}<${Remark} of=${s} />`
    return html`
      <div key=${key} class="entry ${here ? (hasStopped ? 'here ' + run.status : 'here') : ''}">
        <${Line} of=${s} x=${x} depth=${depth} name=${s.name} remark=${remark} look=${undone ? 'undone' : ''}
          aria-expanded=${Boolean(flipped[key])} onClick=${() => setFlipped({ ...flipped, [key]: !flipped[key] })} />
        ${flipped[key] && html`<${Details} of=${s} run=${run} undo=${undo} redo=${redo && { id: redo, from: exactStep(s.name) }} />`}
      </div>
      ${showsChild && html`<${Child} key=${s.id} id=${s.id} x=${x} depth=${depth + 1} />`}`
  }
  const sent = undos.filter(u => u.status).reverse().slice(0, newest)
  return html`
    ${steps.slice(from).map(row)}
    ${sent.map(u => html`<div key=${u.id} class="entry">
      <${Line} of=${{ ...u, kind: u.finally ? 'finally' : 'undo' }} x=${x} depth=${depth} name=${codeName(u)} href=${invocationLink(u.id)}
        remark=${html`${u.finally ? 'cleans up after' : 'undoes'} ${steps[u.step].name}${u.error && html`: <span class="red">${plain(u.error)}</span>`}`} />
    </div>`)}`
}

export function Timeline({ run, of: timeline, mayRedo }) {
  const { steps, undos = [], partial } = timeline
  if (!steps.length) return html`<p class="third">${partial ? 'The history no longer has the steps of this run.' : 'The run has recorded no step.'}</p>`
  const from = parameters().all ? 0 : Math.max(0, steps.length - newest)
  return html`
    <section class="run-steps" aria-label="Steps of the run">
      ${from > 0 && html`<p><a class="linked" href=${changed({ all: '1' })}>Show all ${number(steps.length)} steps</a></p>`}
      <${Steps} run=${run} of=${timeline} x=${axisOf([...steps.slice(from), ...undos])} depth=${0} from=${from} redo=${mayRedo && run.id} />
      <p class="why third">A click on a step shows its input and result${mayRedo && ', and begins a redo there'}. Long times are compressed.</p>
    </section>`
}
