// Overview: the state in a sentence, three plots, and the methods that take the time.
import { Acts } from '../acts.js'
import { link, parameters, query } from '../address.js'
import { useLive } from '../api.js'
import { clock, duration, many, nanoseconds, number, percent, rate, sum, time } from '../format.js'
import { ActorLink, Empty, html, Screen, Status, Table, Tabs, useSteady } from '../parts.js'
import { Plot, Spark } from '../plot.js'
import { filterOf } from './needs.js'
import { HolderStatus } from './waits.js'

function Sentence({ waits: { waiting, holders: [first] }, problems: { parked } }) {
  const share = first?.held === waiting ? ' ' : first?.held > waiting / 2 ? ', most of them ' : `, ${number(first?.held)} of them `
  return html`
    ${waiting ? html`<a href=${link('waits')}>${many(waiting, 'call waits', 'calls wait')}</a>${share}for <${ActorLink} of=${first} />. ` : 'Nobody waits. '}
    ${parked ? html`<a href=${link('needs')}>${many(parked, 'call needs', 'calls need')}</a> a person.` : html`<em>Nothing needs a person.</em>`}`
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
        <p class="second">Calls that ended</p>
        <p class="large">${rate(sum(recent, p => p.count) / Math.max(1, sum(recent, seconds)))}<small>a second</small></p>
        <${Plot} times=${times} format=${number} lines=${[{ values: points.map(p => p.count / Math.max(1, seconds(p))), stroke: 'age2', fill: 'wash' }]} />
      </div>
      <div>
        <p class="second">Errors</p>
        <p class="large">${number(sum(series, p => p.errors))}<small>since ${clock(from)}</small></p>
        <${Plot} times=${times} format=${number} lines=${[{ values: points.map(p => p.errors), stroke: 'red', fill: 'red-wash' }]} />
      </div>
      <div>
        <p class="second">From outside to the answer</p>
        <p class="large">${nanoseconds(outside.p50_ns)}<small>median</small>${nanoseconds(outside.p99_ns)}<small>99 of 100</small></p>
        <${Plot} times=${times} format=${duration} logarithmic
          lines=${[{ values: took('p50_ns'), stroke: 'age2' }, { values: took('p99_ns'), stroke: 'age4', dash: [4, 3] }]} />
      </div>
    </div>`
}

const Holders = ({ waits: { holders, spells } }) => html`
  <section>
    <h2>${holders.length || !spells ? 'Holds up most' : 'Held up most'}<a class="end third" href=${link('waits')}>all</a></h2>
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
      </div>`) ?? html`<p class="second">No actor keeps others waiting.</p>`)}
  </section>`

const Problems = ({ items }) => html`
  <section>
    <h2>Needs a person<a class="end third" href=${link('needs')}>all</a></h2>
    ${items.slice(0, 4).map(p => html`
      <div class="item" key=${p.cause}>
        <div>
          <${Status} of="parked">${number(p.count)} parked<//> <a class="row" href=${link('invocations', filterOf(p))}>${p.type}.${p.method}</a>
          <p class="why" title=${p.error}>${p.error}</p>
        </div>
        <${Acts} on=${{ filter: filterOf(p) }} offer=${['resume']} calm />
      </div>`)}
    ${!items.length && html`<p class="second">A call that was given up, or a tell that failed, would wait here for your decision.</p>`}
  </section>`

function Methods({ methods }) {
  const [rows] = useSteady(methods.slice(0, 30), m => m.type + '.' + m.method)
  const top = methods[0].line.sum_seconds + methods[0].work.sum_seconds
  const key = html`<span class="legend">all together:<span><i class="age0" />in line</span><span><i class="age3" />at work</span></span>`
  return html`
    <section>
      <h2>Where the time goes</h2>
      <${Table} columns=${['Method', ['calls', 'wide'], ...['a second', 'median', '99 of 100', 'errors'].map(c => [c, 'right']), [key, 'wide share']]}>
        ${rows.map(({ type, method, ...m }) => html`<tr key=${type + method}>
          <td><a class="row name" href=${link('invocations', { type, method })}><span class="second">${type}.</span>${method}</a></td>
          <td class="wide"><${Spark} counts=${m.counts} /></td>
          <td class="right">${rate(m.rate)}</td>
          <td class="right">${nanoseconds(m.whole.p50_ns)}</td>
          <td class="right">${nanoseconds(m.whole.p99_ns)}</td>
          <td class="right ${m.errors ? 'red' : 'third'}">${number(m.errors)}</td>
          <td class="wide share">
            <span class="meter" role="img" title="${duration(m.line.sum_seconds * 1000)} in line, ${duration(m.work.sum_seconds * 1000)} at work">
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
  const tools = html`<${Tabs} name="window" choices=${[['', '10 minutes'], ['1h', 'hour'], ['24h', 'day']]} />`
  if (!stats || !waits || !problems) return html`<${Screen} title="Overview" tools=${tools} error=${error} />`
  return html`
    <${Screen} title="Overview" tools=${tools} say=${html`<${Sentence} waits=${waits} problems=${problems} />`}>
      ${stats.methods.length > 0 && html`<${Plots} stats=${stats} />`}
      <div class="columns"><${Holders} waits=${waits} /><${Problems} items=${problems.items} /></div>
      ${stats.methods.length ? html`<${Methods} methods=${stats.methods} />`
        : html`<${Empty} title="No call has ended since ${clock(stats.from)}" command="pawl call TYPE/ID METHOD">
            Rates, errors and times of each method appear here with the first one.<//>`}
    <//>`
}
