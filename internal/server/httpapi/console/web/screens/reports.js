// Reports: effects and events about which Pawl cannot decide. Nothing waits for a report, and its run has continued or has ended.
import { Acts } from '../acts.js'
import { actorPath, changed, invocationLink, link, parameters, pick, query } from '../address.js'
import { useLive } from '../api.js'
import { Trouble } from '../difference.js'
import { clock, many, number } from '../format.js'
import { Brief } from '../large.js'
import { callName, codeName, isWorkflow, plain, runLink } from '../names.js'
import { Empty, html, Pages, Screen, Table, useSteady } from '../parts.js'

const titles = {
  unused_effect: 'an effect that was not used', unused_event: 'an event that no run has received',
  not_cleaned_up: 'something that was not cleaned up', input_differs: 'a step whose input differs',
  replaced_run: 'a failed run that the next run has replaced', failed_firing: 'a scheduled run that has failed',
  dropped_start: 'a start that created no run',
  partly_done: 'a method that is partly done', skipped_firing: 'firings that were skipped during a backfill',
}

/**
 * Returns the message of a report without its code, its key, and its advice for the command line. The buttons replace that advice.
 * The report of a method that is partly done keeps its keys, which follow the id of the invocation and are shown nowhere else.
 */
export const reportText = message => plain(message).replace(/^\w+: /, '').replace(/(?<!\. Invocation .*) \(key [^()]*\)/s, '').replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/, clock)
  .replace(/\. (To run the undo|It has no undo|Pawl saved its|Clean up by hand|Check what took effect).*/s, '.')
  .replace(/^./, first => first.toUpperCase())

/** The buttons of reports. `of` is one of them, or their cause. */
export function ReportButtons({ of, on, calm }) {
  const undo = of.method.startsWith('@') ? of.type : of.method
  const words = of.report.undo ? {
    send: { label: `Send the ${undo}`, effect: `Pawl sends the undo ${codeName(of)}, which reverses the effect.` },
    close: { label: 'Keep it', effect: `The effect stays, and ${codeName(of)} is never sent.` },
  } : { close: { label: 'Mark as handled', effect: 'Pawl has nothing to send, and only closes the report. If something has to be done, do it by hand first.' } }
  return html`<${Acts} on=${on} count=${of.count} offer=${Object.keys(words)} words=${words} calm=${calm} />`
}

export const SourceLink = ({ of, look = 'linked' }) => html`<a class=${look} href=${isWorkflow(of) ? runLink(of) : of.id ? invocationLink(of.id) : link(actorPath(of.type, of.actor))}>${callName(of)}</a>`

const Cause = ({ of: p }) => html`
  <article class="cause">
    <a class="large" href=${changed({ cause: p.cause, cursor: '' })} aria-label="List the ${many(p.count, 'report')}">${number(p.count)}</a>
    <div>
      <p><a class="row" href=${changed({ cause: p.cause, cursor: '' })}><b>${codeName(p.report.of)}</b>: ${titles[p.report.code] ?? p.report.code}</a>
        <span class="third"> since ${clock(p.since)}</span></p>
      ${p.report.code === 'input_differs' ? html`<${Trouble} text=${p.error} />` : html`<p class="message">${reportText(p.error)}</p>`}
      <p class="second">${p.count > 1 && 'The oldest is about '}<${SourceLink} of=${p.report.of} /></p>
    </div>
    <${ReportButtons} of=${p} on=${{ filter: { only: 'reports', cause: p.cause } }} />
  </article>`

const Row = ({ of: x }) => html`
  <tr>
    <td class="title"><${SourceLink} of=${x.report.of} look="row name medium" /></td>
    <td class="grow second"><a href=${invocationLink(x.id)}>${reportText(x.error.detail)}</a></td>
    <td class="wide"><span class="name"><${Brief} of=${x.input} large=${x.input_large} /></span></td>
    <td class="right wide third">${clock(x.created)}</td>
    <td><${ReportButtons} of=${x} on=${{ ids: [x.id] }} calm /></td>
  </tr>`

export function Reports() {
  const given = pick(parameters(), ['cause', 'cursor'])
  const [problems, error] = useLive('problems', { stale: 0 })
  const [counts] = useLive('invocations:count' + query({ only: 'reports' }), { stale: 5 })
  const [page] = useLive('invocations' + query({ only: 'reports', ...given }), { stale: 5 })
  const [rows] = useSteady(page?.items, x => x.id)
  const causes = problems?.items.filter(p => p.report && (!given.cause || p.cause === given.cause))
  const say = counts && (counts.total ? html`${many(counts.total, 'report waits', 'reports wait')} for your decision. <em>No run waits for ${counts.total > 1 ? 'them' : 'it'}.</em>` : 'No report waits.')
  return html`
    <${Screen} title="Reports" say=${say} error=${error} tools=${given.cause && html`<a class="button" href=${changed({ cause: '', cursor: '' })}>All reports</a>`}>
      ${causes?.map(p => html`<${Cause} key=${p.cause} of=${p} />`)}
      ${rows.length > 0 && html`<section><h2>One by one</h2>
        <${Table} class="stack reports" columns=${['About', 'Report', ['Value', 'wide'], ['Since', 'right wide'], '']}>${rows.map(x => html`<${Row} key=${x.id} of=${x} />`)}<//></section>`}
      <${Pages} next=${page?.next} />
      ${counts?.total === 0 && html`<${Empty} title="Reports appear here" command="pawl invocations ls --only reports">
        A report is an item for your review: an effect that its run has not used, a method that is partly done, an event that no run has received, or a clean-up that failed.<//>`}
    <//>`
}
