// The one search, over ids, idempotency keys, actors and indexed values.
import { useLayoutEffect } from 'preact/hooks'
import { actorPath, go, link, parameters, query } from '../address.js'
import { useLive } from '../api.js'
import { many } from '../format.js'
import { methodName } from '../names.js'
import { Empty, html, Screen, Status, Table } from '../parts.js'

export function SearchField() {
  function submit(event) {
    event.preventDefault()
    const field = event.target.q
    if (field.value.trim()) go(link('search', { q: field.value.trim() }))
    field.value = ''
    field.blur()
  }
  return html`
    <form class="search" role="search" aria-label="Everything" onSubmit=${submit}>
      <input id="search" name="q" aria-label="Search for a run, an actor, an id or a key" placeholder="Run, actor or key" autocomplete="off" spellcheck=${false} />
    </form>`
}

const reasons = { id: 'its id', run: 'its id', label: 'its label', key: 'its idempotency key', action: 'the key of one of its actions', actor: 'its id', prefix: 'the beginning of its id' }

const target = (match, q) => (match.id ? link('invocations/' + match.id, { action: match.by === 'action' && q }) : link(actorPath(match.type, match.actor)))

export function Search() {
  const { q = '' } = parameters()
  const [found, error] = useLive(q && 'search' + query({ q }), { every: 60 })
  const exact = found?.items.filter(m => m.by !== 'prefix' && !(m.by === 'actor' && found.items.some(r => r.by === 'run' && r.type === m.type)))
  const only = exact?.length === 1 && target(exact[0], q)
  useLayoutEffect(() => void (only && go(only, { replace: true })), [only])
  return html`
    <${Screen} title="Search" error=${error} say=${found && `${found.items.length ? many(found.items.length, 'result') : 'No result'} for ${q}.`}>
      ${found?.items.length > 0 && html`<${Table} columns=${['Actor', 'Invocation', 'Matches']}>
        ${found.items.map(m => html`<tr>
          <td><a class="row name" href=${target(m, q)}><span class="second">${m.type}/</span>${m.actor}</a></td>
          <td>${m.id && html`<a class="medium" href=${target(m, q)}>${methodName(m.method)}</a> <${Status} of=${m.status} />`}</td>
          <td class="grow second">${reasons[m.by] ?? `its field ${m.cell}`}</td>
        </tr>`)}
      <//>`}
      ${(!q || found?.items.length === 0) && html`<${Empty} title="What you can search for">
        An actor, as 17 or Order/17. The id of an invocation. The idempotency key of a call or of an action. The value of an indexed field. The label of a run, as customer=ann.<//>`}
    <//>`
}
