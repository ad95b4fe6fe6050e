// Schedules: the reminders and delayed tells that are due next.
import { Acts, PauseButton, remind, reminderPath, runReminder, unremind } from '../acts.js'
import { invocationLink, link, parameters, pick, query } from '../address.js'
import { now, seesPayloads, useLive } from '../api.js'
import { clock, duration, many, time } from '../format.js'
import { Brief, Download } from '../large.js'
import { methodName } from '../names.js'
import { Act, ActorLink, Empty, Filter, html, Screen, Status, Table, useSteady } from '../parts.js'

const names = ['type', 'id', 'prefix']
const keyOf = s => s.id ?? JSON.stringify([s.type, s.actor, s.reminder])
const due = s => (time(s.due) > now() ? 'in ' + duration(time(s.due) - now()) : 'now')
const period = s => (s.every ? 'every ' + s.every.replace(/(?<=[hm])(0m)?0s$/, '') : s.cron ? `at ${s.cron} (${s.zone ?? 'UTC'})` : 'once')

/** Names the last firing that a schedule has skipped, and leads to all of them. */
function Skipped({ of: s }) {
  const filter = { type: s.type, prefix: `${s.actor}@${s.reminder}@`, status: 'canceled', error: 'skipped:' }
  const [found] = useLive('invocations' + query({ ...filter, only: 'runs', limit: 1 }), { every: 15 })
  const last = found?.items[0]
  return last && html`<p><a class="strong" href=${link('runs', filter)}>last skipped at ${clock(last.ended)}</a></p>`
}

export function Schedules() {
  const [all, error] = useLive('schedules' + query(pick(parameters(), names)))
  const [rows] = useSteady(all?.items, keyOf)
  const next = all?.items[0]
  const say = all && (next
    ? html`${many(all.reminders, 'reminder')} and ${many(all.tells, 'delayed tell')} wait for their time.${' '}
      <em>${next.paused ? 'All are paused.' : html`Next is ${methodName(next.method)} of <${ActorLink} of=${next} />, ${due(next)}.`}</em>`
    : 'Nothing is scheduled.')
  return html`
    <${Screen} title="Schedules" say=${say} error=${error}>
      <${Filter} names=${names} example="type:Order  prefix:2026" />
      ${rows.length > 0 && html`
        <${Table} class="stack" columns=${['Due', ['At', 'wide'], 'Actor', 'Method', 'Why', ['Input', 'wide'], '', '']}>
          ${rows.map(s => html`<tr key=${keyOf(s)}>
            <td>${s.paused ? html`<${Status} of="paused" />` : due(s)}</td>
            <td class="wide second">${clock(s.due)}</td>
            <td><${ActorLink} of=${s} row /></td>
            <td class="medium">${methodName(s.method)}</td>
            <td class="second">${s.id ? html`<a href=${invocationLink(s.id)}>a delayed tell</a>` : html`<span class="name">reminder ${s.reminder}</span>, ${period(s)}${s.overlap && ', overlap: ' + s.overlap}${s.within && ', within ' + s.within}
              <p class="third">${[s.last && 'last at ' + clock(s.last), s.edited && 'set by an operator'].filter(Boolean).join(', ')}</p>
              ${['skip', 'wait'].includes(s.overlap) && html`<${Skipped} of=${s} />`}`}</td>
            <td class="grow wide second"><${Brief} of=${s.input} large=${s.input_large} /></td>
            <td>${s.input_large && seesPayloads() && html`<${Download} path=${(s.id ? 'invocations/' + s.id : reminderPath(s, s.reminder)) + '/input'} />`}</td>
            <td>${s.id ? html`<${Acts} on=${{ ids: [s.id] }} offer=${['cancel']} />` : html`<div class="buttons">
              <${Act} onClick=${() => runReminder(s)}>Run…<//><${PauseButton} path=${reminderPath(s, s.reminder)} paused=${s.paused} />
              <${Act} onClick=${() => remind(s)}>Change…<//><${Act} onClick=${() => unremind(s)}>Remove…<//>
            </div>`}</td>
          </tr>`)}
        <//>`}
      ${all?.reminders + all?.tells > rows.length && html`<p class="second pages">These are the next ${rows.length}. The filter finds the others.</p>`}
      ${all && !rows.length && html`<${Empty} title="Reminders and delayed tells wait here" command="pawl tell TYPE/ID METHOD --delay 1h">
        A method sets them, or you do, on the page of an actor.<//>`}
    <//>`
}
