// Overview: the state in a sentence, three plots, and the methods that take the time.
import { link, parameters, query } from '../address.js'
import { useLive } from '../api.js'
import { clock, duration, many, nanoseconds, number, percent, rate, sum, time } from '../format.js'
import { isWorkflow, workflowLink } from '../names.js'
import { ActorLink, Empty, html, Screen, Status, Table, Tabs, useSteady } from '../parts.js'
import { Plot, Spark } from '../plot.js'
import { errorOf, filterOf, ProblemActs, ProblemLink, ProblemsSentence, Tries } from './problems.js'
import { HolderStatus } from './waits.js'

function Sentence({ waits: { waiting, holders: [first] }, problems }) {
  const share = first?.held === waiting ? ' ' : first?.held > waiting / 2 ? ', most of them ' : `, ${number(first?.held)} of them `
  const trouble = problems.parked > 0 || problems.retrying > 0 || problems.dying || problems.stalled > 0 || problems.on_disk > 0 || Boolean(problems.faults ?? problems.blocked ?? problems.behind)
  return html`
    <${ProblemsSentence} of=${problems} to=${link('problems')} />
    ${waiting > 0 && html`<a href=${link('waits')}>${many(waiting, 'call waits', 'calls wait')}</a>${share}for <${ActorLink} of=${first} />.${' '}`}
    ${!trouble && (waiting ? html`<em>Nothing is failing or parked.</em>` : 'Nothing is failing, parked or held up.')}`
}

function Plots({ stats: { series, outside, from, at, interval_ns } }) {
  const seconds = p => (Math.min(time(at), time(p.at) + interval_ns / 1e6) - Math.max(time(from), time(p.at))) / 1000
  const points = series.filter(p => seconds(p) > 1 || series.length < 3) // a shorter one has no useful rate
  const times = points.map(p => Math.max(time(from), time(p.at)) / 1000 + seconds(p))
  const recent = series.slice(-3)
  const took = name => points.map(p => p[name] / 1e6 || null)
  return html`
    <div class="columns three">
      <div>
        <p class="second">Throughput</p>
        <p class="large">${rate(sum(recent, p => p.count) / Math.max(1, sum(recent, seconds)))}<small>calls/s</small></p>
        <${Plot} times=${times} format=${number} lines=${[{ values: points.map(p => p.count / Math.max(1, seconds(p))), stroke: 'age2', fill: 'wash' }]} />
      </div>
      <div>
        <p class="second">Errors since ${clock(from)}</p>
        <p class="large">${number(sum(series, p => p.errors))}<small>failed calls</small>
          <span class=${series.some(p => p.failed_tries) ? 'amber' : ''}>${number(sum(series, p => p.failed_tries ?? 0))}</span><small>failed attempts</small></p>
        <${Plot} times=${times} format=${number}
          lines=${[{ values: points.map(p => p.failed_tries ?? 0), stroke: 'amber-fill' }, { values: points.map(p => p.errors), stroke: 'red', fill: 'red-wash' }]} />
      </div>
      <div>
        <p class="second">Latency of calls from outside</p>
        <p class="large">${nanoseconds(outside.p50_ns)}<small>p50</small>${nanoseconds(outside.p99_ns)}<small>p99</small></p>
        <${Plot} times=${times} format=${duration} logarithmic
          lines=${[{ values: took('p50_ns'), stroke: 'age2' }, { values: took('p99_ns'), stroke: 'age4', dash: [4, 3] }]} />
      </div>
    </div>`
}

const Holders = ({ holders, spells, questions }) => html`
  <section>
    <h2>${holders.length || !spells ? 'Waits' : 'Recent waits'}<a class="end third" href=${link('waits')}>all</a></h2>
    ${holders.slice(0, 5).map(h => html`
      <div class="item">
        <span><${ActorLink} of=${h} row /> <${HolderStatus} of=${h} /></span>
        <span><b>${number(h.held)}</b> <span class="third">held up${h.held > 0 && `, up to ${nanoseconds(h.longest_ns)}`}</span></span>
        <span class="meter"><i class="age3" style=${{ width: percent(h.held, holders[0].held) }} /></span>
      </div>`)}
    ${!holders.length && (spells?.slice(0, 5).map(s => html`
      <div class="item">
        <span><${ActorLink} of=${s} row /> <span class="third">at ${clock(s.from)}</span></span>
        <span><b>${number(s.peak.waiting)}</b> <span class="third">held up, up to ${nanoseconds(s.longest_ns)}</span></span>
      </div>`) ?? html`<p class="item second">No actor keeps others waiting.</p>`)}
    ${questions > 0 && html`<div class="item"><a class="row" href=${link('questions')}><${Status} of="question">${many(questions, 'awaited event')}<//></a></div>`}
  </section>`

const Problems = ({ failing = [], items }) => html`
  <section>
    <h2>Problems<a class="end third" href=${link('problems')}>all</a></h2>
    ${[...items.filter(p => p.hold), ...failing.slice(0, Math.max(2, 4 - items.length)), ...items.filter(p => !p.hold)].slice(0, 4).map(p => html`
      <div class="item" key=${p.cause + Boolean(p.tries)}>
        <div>
          <${Status} of=${filterOf(p).status}>${number(p.count)} ${p.hold ? 'held' : filterOf(p).status}<//> <${ProblemLink} of=${p} />
          <p class="why" title=${p.error}>${errorOf(p)}</p>
          ${p.tries > 0 && html`<p class="why third"><${Tries} of=${p} /></p>`}
        </div>
        <${ProblemActs} of=${p} brief />
      </div>`)}
    ${!items.length && !failing.length && html`<p class="item second">No call is failing or parked.</p>`}
  </section>`

function Methods({ methods }) {
  const [rows] = useSteady(methods.slice(0, 30), m => m.type + '.' + m.method)
  const top = methods[0].line.sum_seconds + methods[0].work.sum_seconds
  const key = html`<span class="legend">total time:<span><i class="age0" />queued</span><span><i class="age3" />running</span></span>`
  return html`
    <section>
      <h2>Where the time goes</h2>
      <${Table} columns=${['Method', ['calls', 'wide'], ...['calls/s', 'p50', 'p99', 'errors'].map(c => [c, 'right']), ['failed attempts', 'right wide'], [key, 'wide share']]}>
        ${rows.map(({ type, method, ...m }) => html`<tr key=${type + method}>
          <td><a class="row name" href=${isWorkflow({ method }) ? workflowLink(type) : link('invocations', { type, method })}>
            ${method.startsWith('@') ? type : html`<span class="second">${type}.</span>${method}`}</a></td>
          <td class="wide"><${Spark} counts=${m.counts} /></td>
          <td class="right">${rate(m.rate)}</td>
          <td class="right">${nanoseconds(m.whole.p50_ns)}</td>
          <td class="right">${nanoseconds(m.whole.p99_ns)}</td>
          <td class="right ${m.errors ? 'red' : 'third'}">${number(m.errors)}</td>
          <td class="right wide ${m.failed_tries ? 'amber' : 'third'}">${number(m.failed_tries ?? 0)}</td>
          <td class="wide share">
            <span class="meter" role="img" title="${duration(m.line.sum_seconds * 1000)} queued, ${duration(m.work.sum_seconds * 1000)} running">
              <i class="age0" style=${{ width: percent(m.line.sum_seconds, top) }} />
              <i class="age3" style=${{ width: percent(m.work.sum_seconds, top) }} />
            </span>
          </td>
        </tr>`)}
      <//>
    </section>`
}

export function Overview() {
  const [stats, error] = useLive('stats' + query({ window: parameters().window }), { keep: true })
  const [waits] = useLive('waits', { stale: 0 })
  const [problems] = useLive('problems', { stale: 0 })
  const [components] = useLive('components')
  const tools = html`<${Tabs} name="window" choices=${[['', '10 minutes'], ['1h', 'hour'], ['24h', 'day']]} />`
  if (!stats || !waits || !problems) return html`<${Screen} title="Overview" tools=${tools} error=${error} />`
  return html`
    <${Screen} title="Overview" tools=${tools} say=${html`<${Sentence} waits=${waits} problems=${problems} />`}>
      ${stats.methods.length > 0 && html`<${Plots} stats=${stats} />`}
      <div class="columns">
        <${Problems} failing=${problems.failing} items=${problems.items.filter(p => !p.report)} />
        <${Holders} holders=${waits.holders.filter(h => h.held || h.state !== 'retrying')} spells=${waits.spells} questions=${components?.engine.questions} />
      </div>
      ${stats.methods.length ? html`<${Methods} methods=${stats.methods} />`
        : html`<${Empty} title="No call has ended since ${clock(stats.from)}" command="pawl call TYPE/ID METHOD">
            Rates, errors and times of each method appear here with the first one.<//>`}
    <//>`
}
