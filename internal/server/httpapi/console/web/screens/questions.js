// Questions: the flows that wait for an answer from outside.
import { Acts } from '../acts.js'
import { actorPath, invocationLink, parameters, pick, query, segment } from '../address.js'
import { now, request, seesPayloads, useLive } from '../api.js'
import { Dialog, open } from '../dialog.js'
import { schemaOf, ValueFields, valueOf } from '../form.js'
import { duration, many, most, time } from '../format.js'
import { Brief, Download, Whole } from '../large.js'
import { Act, ActorLink, Empty, Filter, html, Pages, Screen, Table, useSteady } from '../parts.js'

const names = ['type', 'id', 'name']
const keyOf = q => `${q.invocation} ${q.name}` // only operators get the id
const subjectPath = q => `${actorPath(q.type, q.actor)}/questions/${segment(q.name)}/subject` + query({ invocation: q.invocation })
const valuePath = o => `${actorPath(o.type, o.actor)}/offers/${segment(o.name)}/value` + query({ key: o.key, made: o.made, size: o.value_large.size })

export function answer(q) {
  const submit = fields => request('POST', `questions/${segment(q.id)}/answer`, { body: valueOf(fields) ?? null }).then(() => `Answered ${q.name}.`)
  open(html`<${Dialog} title="${q.name} for ${q.type}/${q.actor}" verb="Answer" submit=${submit}>
    ${(q.subject !== undefined || q.subject_large) && html`<${Whole} of=${q.subject} large=${q.subject_large} path=${subjectPath(q)} />`}
    <${ValueFields} label="Answer" schema=${q.example === undefined ? undefined : schemaOf(q.example)} value=${q.example} />
  <//>`)
}

/** Answers that have come before their questions. */
export const Offers = ({ of, named }) => of?.length > 0 && html`
  <section>
    <h2>Events not yet received</h2>
    ${named && html`<p class="second">Pawl stores each event until its run or actor waits for that name.</p>`}
    ${of.map(o => html`<div class="item">
      <span><span class="medium name">${o.name === '@cancel' ? 'a cancel' : o.name}</span> ${named && html`<${ActorLink} of=${o} />`}</span>
      <span class="second right">${duration(now() - time(o.made))} ago</span>
      <p class="why"><${Brief} of=${o.value} large=${o.value_large} /> ${o.key && html`<span class="third">key</span> ${o.key}`}</p>
      ${o.value_large && seesPayloads() && html`<p class="why"><${Download} path=${valuePath(o)} /></p>`}
      <p class="why third">lapses in ${duration(time(o.expires) - now())}</p>
    </div>`)}
  </section>`

export function Questions() {
  const [offers] = useLive('offers' + query({ ...pick(parameters(), names), limit: 20 }), { every: 10 })
  const [page, error] = useLive('questions' + query(pick(parameters(), [...names, 'cursor'])))
  const [rows] = useSteady(page?.items, keyOf)
  const oldest = most(page?.items ?? [], q => -time(q.asked))
  const say = page && (oldest
    ? html`${(page.next || parameters().cursor) && 'More than '}${many(page.items.length, 'event is', 'events are')} awaited.${' '}
      <em><${ActorLink} of=${oldest} /> has waited ${duration(now() - time(oldest.asked))} for ${oldest.name}.</em>`
    : 'Nothing waits for an event.')
  return html`
    <${Screen} title="Awaited events" say=${say} error=${error}>
      <${Filter} names=${names} example="type:Order  name:approval" />
      ${rows.length > 0 && html`
        <${Table} class="stack" columns=${['Event', 'Actor', 'Subject', ['Created', 'right'], ['Expires', 'right wide'], '']}>
          ${rows.map(q => html`<tr key=${keyOf(q)}>
            <td><a class="name medium" href=${invocationLink(q.invocation)}>${q.name}</a></td>
            <td><${ActorLink} of=${q} /></td>
            <td class="grow second">${q.subject_large && seesPayloads() && html`<${Download} path=${subjectPath(q)} /> `}<${Brief} of=${q.subject} large=${q.subject_large} /></td>
            <td class="right">${duration(now() - time(q.asked))} ago</td>
            <td class="right wide second">${q.expires ? 'in ' + duration(time(q.expires) - now()) : 'never'}</td>
            <td><div class="buttons">
              <${Act} look="row" onClick=${() => answer(q)}>Answer…<//><${Acts} on=${{ ids: [q.invocation] }} offer=${['cancel']} />
            </div></td>
          </tr>`)}
        <//>`}
      ${page && !rows.length && html`<${Empty} title="Approvals and other awaited events appear here" command="pawl questions">
        A workflow or a method waits for an event, and continues when a person or a webhook sends it, even days later.<//>`}
      <${Pages} next=${page?.next} />
      <${Offers} of=${offers?.items} named />
      ${offers?.next && html`<p class="second">These are the first 20. The filter finds the others.</p>`}
    <//>`
}
