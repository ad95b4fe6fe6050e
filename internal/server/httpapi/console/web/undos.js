// The undos that an act will send, and the invocations that it cancels too.
import { many, number, sum } from './format.js'
import { Brief } from './large.js'
import { callName, codeName, plain } from './names.js'
import { cut, html } from './parts.js'

const json = value => html`<span class="mono">${cut(JSON.stringify(value), 120)}</span>`

function TakenBack({ of: { action, call, deferred } }) {
  if (deferred) return 'is deferred: it runs at every end'
  if (call) return `undoes the call ${callName(call)}`
  if (!action) return null
  return html`undoes the action <b>${action.name}</b>, key <span class="mono">${action.key}</span>
    ${action.status !== 'done' ? ', which may have happened' : action.value !== undefined && html`, result ${json(action.value)}`}`
}

/** Lists up to ten undos one by one, and more of them by method. */
export function Undos({ title, of: undos }) {
  if (!undos.length) return html`<p class="undos">${title} no undo.</p>`
  const hasInput = ({ input }) => input !== undefined && input !== null && JSON.stringify(input) !== '{}'
  return html`<div class="undos">
    <p>${title} ${many(undos.length, 'undo')}:</p>
    <ul>${undos.length > 10
      ? [...Map.groupBy(undos, codeName)].map(([name, all]) => html`<li><b>${name}</b> × ${number(all.length)}</li>`)
      : undos.map(u => html`<li>${u.method.startsWith('@') ? html`<b>${callName(u)}</b>` : html`<b>${u.method}</b> ${u.type}/${u.actor}`} ${u.input_large ? html`<${Brief} large=${u.input_large} />` : hasInput(u) && json(u.input)}<p class="second"><${TakenBack} of=${u} /></p></li>`)}
    </ul>
  </div>`
}

/** Shows the callees and the delegates that an act cancels too, as a tree with counts. */
export function Reach({ of: reach }) {
  const paths = Object.keys(reach).sort()
  const row = (levels, count) => html`<li style=${{ marginLeft: 14 * (levels.length - 1) + 'px' }}>${plain(levels.at(-1))} × ${number(count)}</li>`
  return paths.length > 0 && html`<div class="undos reach">
    <p>This also cancels ${many(sum(Object.values(reach)), 'invocation')}:</p>
    <ul>${paths.map(path => row(path.split('\n'), reach[path]))}</ul>
  </div>`
}
