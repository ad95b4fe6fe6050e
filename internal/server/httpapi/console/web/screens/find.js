// Find: the actors of a type by the values of an indexed cell.
import { changed, parameters, query } from '../address.js'
import { seesPayloads, useLive } from '../api.js'
import { many, most, number, percent, sum } from '../format.js'
import { ActorLink, Empty, Filter, html, Pages, Screen, Short, Table } from '../parts.js'
import { command } from '../shell.js'

const nameOf = index => `${index.type}.${index.cell}`
const slowly = { every: 5, stale: 30 }

function Sentence({ index, counts, value }) {
  if (index.building) return html`The index of ${nameOf(index)} is being built. <em>It has ${many(index.actors, 'actor')} so far.</em>`
  if (value && seesPayloads()) {
    return counts && html`${counts.next && 'More than '}${number(sum(counts.items, c => c.count))} of ${many(index.actors, 'actor')} with ${nameOf(index)} match ${value}.`
  }
  const top = counts && !counts.next && !parameters().cursor && most(counts.items, c => c.count)
  return html`${many(index.actors, 'actor has', 'actors have')} a value in ${nameOf(index)}.${' '}
    ${top?.count > 1 && html`<em>For ${number(top.count)} it is <${Short} of=${top.value} />.</em>`}`
}

/** Writes a value as /v1 reads it: a plain word needs no quotes. */
export const written = value => (typeof value === 'string' && /^(?!true$|false$|null$)[a-z][\w-]*$/i.test(value) ? value : JSON.stringify(value))

const Counts = ({ items, all }) => html`
  <${Table} columns=${['Value', ['Actors', 'right'], ['', 'wide']]}>${items.map(({ value, count }) => html`
    <tr>
      <td class="grow"><a class="row name medium" href=${changed({ value: written(value), cursor: '' })}><${Short} of=${value === '' ? '""' : value} /></a></td>
      <td class="right">${number(count)}</td>
      <td class="wide"><span class="meter short"><i class="age2" style=${{ width: percent(count, Math.max(count, all)) }} /></span></td>
    </tr>`)}
  <//>`

const Found = ({ items }) => html`
  <${Table} columns=${['Actor', 'Value']}>${items.map(({ type, id, value }) => html`
    <tr key=${id}><td><${ActorLink} row of=${{ type, actor: id }} /></td><td class="grow second"><${Short} of=${value} /></td></tr>`)}
  <//>`

export function Find() {
  const { index: name, value, cursor } = parameters()
  const [indexes, failure] = useLive('indexes', slowly)
  const index = indexes?.items.find(x => nameOf(x) === name) ?? indexes?.items[0]
  const where = index && !index.building && seesPayloads() && index.cell + (value ? ':' + value : '')
  const [counts, error] = useLive(where && 'actors:count' + query({ type: index.type, by: where, cursor: !value && cursor }), slowly)
  const [found] = useLive(where && value && 'actors' + query({ type: index.type, where, cursor }), slowly)
  if (!index) {
    return html`<${Screen} title="Actors" say=${indexes && 'No field has an index.'} error=${failure}>
      ${indexes && html`<${Empty} title="Nothing to search" command="pawl indexes">
        Actors are found and counted here by the fields that their type declares with an index.<//>`}
    <//>`
  }
  const page = value ? found : counts
  return html`
    <${Screen} title="Actors" say=${html`<${Sentence} index=${index} counts=${counts} value=${value} />`} error=${error}>
      <${Filter} names=${['value']} example="a value, or a range such as 100..200" />
      <div class="tabs">${indexes.items.map(x => html`
        <a href=${changed({ index: nameOf(x), value: '', cursor: '' })} aria-current=${x === index}>${nameOf(x)}</a>`)}
      </div>
      ${page?.items.length > 0 && html`<${value ? Found : Counts} items=${page.items} all=${index.actors} />`}
      ${page?.items.length === 0 && html`<${Empty} title="No actor matches" command=${command('pawl actors count', '', index.type, index.cell)}>
        An actor is found once it has written the field.<//>`}
      ${!seesPayloads() && html`<p class="third">The values are hidden from your role.</p>`}
      <${Pages} next=${page?.next} />
    <//>`
}
