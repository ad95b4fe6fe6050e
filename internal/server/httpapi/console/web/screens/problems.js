// Problems: the invocations that keep failing, and the parked ones, one band for each cause.
import { Acts, offerForHeld } from '../acts.js'
import { link } from '../address.js'
import { useLive } from '../api.js'
import { Advice, Trouble } from '../difference.js'
import { clock, many, nextTry, number, time } from '../format.js'
import { codeName, isWorkflow, plain } from '../names.js'
import { ActorLink, commas, Empty, html, Screen, Status } from '../parts.js'
import { SettleManyButton } from '../settlemany.js'
import { Repairs } from './causes.js'

/** Reports whether a problem is an outage that has parked the invocations of several methods. */
export const isMixed = problem => problem.methods?.length > 1

const hasOnlyRuns = problem => isWorkflow(problem) && !isMixed(problem)

/** Returns the filter for the invocations of a problem. One that is tried again has `tries`. */
export const filterOf = p => ({ ...(!isMixed(p) && { type: p.type }), status: p.tries ? 'retrying' : 'parked', cause: p.cause })

const listOf = problem => link(hasOnlyRuns(problem) ? 'runs' : 'invocations', filterOf(problem))

export const ProblemLink = ({ of, look = '' }) => html`
  <a class="row ${look}" href=${listOf(of)}>${isMixed(of) ? of.methods.map(m => `${number(m.count)} ${codeName(m)}`).join(', ') : codeName(of)}${of.action && `, action ${of.action}`}</a>`

export const errorOf = ({ error, action }) => (action ? plain(error).replace(/^action ".*?": /, '') : plain(error))

export const Tries = ({ of }) => html`${of.count > 1 && of.tries > 1 && 'up to '}${many(of.tries, 'failed attempt', 'failed attempts')}, ${nextTry(of.next)}`

/** The buttons of a problem. Requests that were passed are never resumed together. With `brief` there is only the advised act. */
export function ProblemActs({ of, brief }) {
  const selection = { on: { filter: filterOf(of) }, count: of.count, status: filterOf(of).status }
  const review = html`<a class="button" href=${listOf(of)}>Review</a>`
  if (of.passed) return html`<${Acts} ...${selection} offer=${brief ? [] : ['skip']}>${review}<//>`
  const settle = of.advice?.act === 'settle' && html`<${SettleManyButton} on=${selection.on} calm=${brief} />`
  if (brief) return settle || html`<${Acts} ...${selection} offer=${[of.tries ? 'retry' : 'resume']} calm />`
  if (of.hold) return html`<${Acts} ...${selection} offer=${offerForHeld(of.hold)} calm=${settle}>${settle}<//>`
  if (isMixed(of)) return html`<${Acts} ...${selection} offer=${['resume']} calm=${settle}>${settle}${review}<//>`
  return hasOnlyRuns(of) ? html`<${Repairs} ...${selection} advice=${of.advice} />` : html`<${Acts} ...${selection} calm=${settle}>${settle}<//>`
}

/** The band of methods that have stopped after an effect, or before a value that their code cannot read. It begins with the actors that they hold. */
const Held = ({ of }) => html`
  <article class="cause holding">
    <p class="large red">${number(of.count)}</p>
    <div>
      <p>
        ${commas(of.actors.map(actor => html`<${ActorLink} of=${{ ...of, actor }} />`))}${of.count > of.actors.length && ` and ${number(of.count - of.actors.length)} more`}
        ${of.count > 1 ? ' are' : ' is'} held by <${ProblemLink} of=${of} look="strong" /> <span class="third"> since ${clock(of.since)}</span>
      </p>
      <p><a class="second" href=${link('waits')}>${many(of.held ?? 0, 'request waits', 'requests wait')} for ${of.count > 1 ? 'them' : 'it'}</a></p>
      <${Advice} of=${of.advice} />
      <${Trouble} text=${errorOf(of)} />
    </div>
    <${ProblemActs} of=${of} />
  </article>`

export const Problem = ({ of }) => html`
  <article class="cause">
    <p class="large ${of.tries ? 'amber' : 'plum'}">${number(of.count)}</p>
    <div>
      <p>
        <${ProblemLink} of=${of} look="strong" />${' '}
        ${of.tries ? html`<${Status} of="retrying"><${Tries} of=${of} /><//>`
          : html`<${Status} of="parked">${isWorkflow(of) || isMixed(of) ? 'parked' : of.given_up ? 'parked: given up' : 'parked: a tell has failed'}<//>`}
        <span class="third"> since ${clock(of.since)}</span>
      </p>
      <${Advice} of=${of.advice} />
      <${Trouble} text=${errorOf(of)} />
      <p>
        ${commas(of.actors.map(actor => html`<${ActorLink} of=${{ ...of, actor }} />`))}
        ${(isMixed(of) || (of.actors.length === 5 && of.count > 5)) && html`, <a class="second" href=${listOf(of)}>all ${number(of.count)}</a>`}
        ${of.held > 0 && html` · <a class="second" href=${link('waits')}>${many(of.held, 'more call waits', 'more calls wait')} for ${of.count > 1 ? 'them' : 'it'}</a>`}
      </p>
    </div>
    <${ProblemActs} of=${of} />
  </article>`

/** The band of running invocations that no filter selects. Several of them get a link to the oldest in place of buttons. */
const Running = ({ of, why }) => html`
  <article class="cause">
    <p class="large red">${number(of.count)}</p>
    <div>
      <p><a class="row strong" href=${link('invocations/' + of.id)}>${codeName(of)}</a> <span class="third"> since ${clock(of.since)}</span></p>
      <pre tabindex="0">${why}</pre>
      <p>${commas(of.actors.map(actor => html`<${ActorLink} of=${{ ...of, actor }} />`))}</p>
    </div>
    ${of.count > 1 ? html`<div class="buttons"><a class="button" href=${link('invocations/' + of.id)}>Show the oldest</a></div>`
      : html`<${Acts} on=${{ ids: [of.id] }} offer=${['answer', 'cancel']} />`}
  </article>`

/** The band of work that has no error and cannot continue. */
const Blocked = ({ of }) => html`
  <article class="cause">
    <p class="large amber">${number(of.count)}</p>
    <div>
      <p><a class="row strong" href=${link('invocations/' + of.id)}>${codeName(of)}</a> <span class="third"> since ${clock(of.since)}</span></p>
      <p>Blocked: ${plain(of.error)}.</p>
      <${Advice} of=${of.advice} />
      <pre tabindex="0">${of.advice.commands.join('\n')}</pre>
    </div>
    <div class="buttons"><a class="button" href=${link('invocations/' + of.id)}>${of.count > 1 ? 'Show the oldest' : 'Show'}</a></div>
  </article>`

/** The band of the actors of a type that fall behind. It counts their queued requests. */
const Behind = ({ of }) => html`
  <article class="cause">
    <p class="large amber">${number(of.count)}</p>
    <div>
      <p>${commas(of.actors.map(actor => html`<${ActorLink} of=${{ ...of, actor }} />`))}</p>
      <p>${of.error}.</p>
      <${Advice} of=${of.advice} />
      <pre tabindex="0">${of.advice.commands.join('\n')}</pre>
    </div>
    <div class="buttons"><a class="button" href=${link('waits')}>Show the waits</a></div>
  </article>`

/** The band of a fault of the engine or of its storage. */
const Fault = ({ of }) => html`
  <article class="cause">
    <p class="large red">${number(of.count ?? 1)}</p>
    <div>
      <p><b>${of.cause}</b> <span class="third"> since ${clock(of.since)}</span></p>
      <pre tabindex="0">${of.error}</pre>
      <p>${of.remedy}</p>
    </div>
  </article>`

/** The sentence about all problems. With `to`, its counts are links. */
export function ProblemsSentence({ of, of: { retrying, runs = 0, reports = 0, holding = 0, dying, stalled, on_disk }, to }) {
  const calls = of.parked - runs - reports - holding
  const causes = of.causes - of.items.filter(p => p.report || p.hold || (p.methods ?? [p]).every(isWorkflow)).length
  const part = text => (to ? html`<a href=${to}>${text}</a>` : text)
  return html`
    ${holding > 0 && html`${part(holding > 1 ? `${number(holding)} actors are held` : `${of.items[0].type}/${of.items[0].actor} is held`)}.${' '}`}
    ${of.faults && html`${part('The engine needs an operator')}.${' '}`}
    ${dying && html`${part('Processes keep dying')}.${' '}`}
    ${of.blocked && html`${part('Work is blocked')}.${' '}`}
    ${of.behind && html`${part(of.behind.length > 1 || of.behind[0].actors.length > 1 ? 'Actors fall behind' : 'An actor falls behind')}.${' '}`}
    ${stalled > 0 && html`${part(many(stalled, 'run is', 'runs are') + ' stalled')}.${' '}`}
    ${retrying > 0 && html`${part(many(retrying, 'call keeps', 'calls keep') + ' failing')}.${' '}`}
    ${runs > 0 && html`${part(many(runs, 'run is', 'runs are') + ' parked')}.${' '}`}
    ${calls > 0 && html`${part(many(calls, 'call is', 'calls are') + ' parked')}${!to && ` for ${many(causes, 'reason')}`}.${' '}`}
    ${to && reports > 0 && html`<a href=${link('reports')}>${many(reports, 'report waits', 'reports wait')}</a>.${' '}`}
    ${on_disk > 0 && html`${part(many(on_disk, 'more failed tell is', 'more failed tells are') + ' parked on disk')}.${' '}`}`
}

export function Problems() {
  const [all, error] = useLive('problems', { stale: 0 })
  const bands = list => list?.toSorted((a, b) => time(a.since) - time(b.since)).map(p => html`<${Problem} key=${p.cause + Boolean(p.tries)} of=${p} />`)
  const parked = all && all.parked - (all.reports ?? 0)
  const calm = all && !parked && !all.retrying && !all.dying && !all.stalled && !all.on_disk && !all.blocked && !all.behind && !all.faults
  const say = all && (calm ? 'Nothing is failing or parked.' : html`<${ProblemsSentence} of=${all} />
    <em>${all.faults ? 'Act before you restart or deploy.' : parked || all.on_disk ? 'Parked work waits for your decision.' : all.dying ? `${many(all.deaths, 'death')} in the last 10 minutes.` : all.stalled ? 'Its code needs a fix.' : all.blocked ? 'It continues when you remove the cause.' : all.behind ? 'The queued requests still run in their order.' : 'They are tried again automatically.'}</em>`)
  return html`
    <${Screen} title="Problems" say=${say} error=${error}>
      ${all?.items.filter(p => p.hold).map(p => html`<${Held} key=${p.cause} of=${p} />`)}
      ${all?.faults?.map(f => html`<${Fault} key=${f.cause + f.error} of=${f} />`)}
      ${all?.suspects?.map(p => html`<${Running} key=${p.cause} of=${p} why="A suspect: its process has died ${many(p.deaths, 'time')} while it ran." />`)}
      ${all?.blocked?.map(p => html`<${Blocked} key=${p.cause} of=${p} />`)}
      ${all?.behind?.map(p => html`<${Behind} key=${p.cause} of=${p} />`)}
      ${all?.stalls?.map(p => html`<${Running} key=${p.cause} of=${p} why="Stalled: ${p.error}." />`)}
      ${bands(all?.failing)}${bands(all?.items.filter(p => !p.report && !p.hold))}
      ${(all?.causes > 100 || all?.failing?.length === 100) && html`<p class="second">These are the 100 most frequent causes.</p>`}
      ${calm && html`<${Empty} title="Failing and parked calls appear here" command="pawl problems">
        Equal errors share one line. You can try them now, resume them, skip them, or set their result.<//>`}
    <//>`
}
