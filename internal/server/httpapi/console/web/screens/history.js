// History: how far back ended invocations are kept, and the way to those of a day.
import { link } from '../address.js'
import { now, useLive } from '../api.js'
import { clock, duration, many, nanoseconds, rate, time } from '../format.js'
import { Facts, html, Screen, Table } from '../parts.js'

const dayName = new Intl.DateTimeFormat('en-GB', { weekday: 'long', day: 'numeric', month: 'long' })
const mebibytes = bytes => rate(bytes / 2 ** 20) + ' MiB'

/** Returns the beginnings and ends of the last local days, back to a time. */
function daysSince(first) {
  const midnight = back => new Date(new Date(now()).setHours(-24 * back, 0, 0, 0))
  return Array.from({ length: 100 }, (_, back) => [midnight(back), midnight(back - 1)]).filter(([, end]) => end > first)
}

function Day({ of: [since, until] }) {
  const to = status => link('invocations', { since: since.toISOString(), until: until.toISOString(), status })
  return html`
    <tr>
      <td class="grow"><a class="row name medium" href=${to()}>${dayName.format(since)}</a></td>
      <td class="right"><a class="second" href=${to('failed,canceled')}>errors</a></td>
    </tr>`
}

export function History() {
  const [kept, error] = useLive('history', { every: 10, stale: 60 })
  if (!kept) return html`<${Screen} title="History" error=${error} />`
  const on = kept.max_age_ns > 0 && kept.max_bytes > 0
  const say = html`
    ${many(kept.invocations + kept.in_journal, 'ended invocation is', 'ended invocations are')} kept, from the last ${duration(now() - time(kept.since))}.${' '}
    <em>${!on ? 'The history is off: they go with the journal.'
      : kept.bytes > 0.9 * kept.max_bytes ? 'The history is full, so the oldest go early.' : `Each stays for ${nanoseconds(kept.max_age_ns)}.`}</em>`
  return html`
    <${Screen} title="History" say=${say}>
      <div class="split">
        <div><${Table} columns=${['Invocations of', '']}>${daysSince(time(kept.since)).map(day => html`<${Day} of=${day} />`)}<//></div>
        <div class="side">
          <h2>Where they are</h2>
          <${Facts} of=${[
            ['Journal', `${many(kept.in_journal, 'invocation')} since ${clock(kept.journal_since)}`],
            ['History', kept.bytes ? `${many(kept.invocations, 'invocation')} since ${clock(kept.since)}` : 'empty'],
            ['It lacks', kept.holes?.map(hole => `${clock(hole.from)} to ${clock(hole.to)}`).join(', ')],
            ['Its size', on && `${mebibytes(kept.bytes)} of ${mebibytes(kept.max_bytes)}`],
          ]} />
        </div>
      </div>
    <//>`
}
