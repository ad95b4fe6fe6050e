// Find: the actors of a type by the values of an index. In one with several fields, each chosen value leads to the next field.
import { changed, parameters, query } from '../address.js'
import { seesPayloads, useLive } from '../api.js'
import { bytes, many, most, number, percent, sum } from '../format.js'
import { ActorLink, Empty, Filter, html, Pages, Screen, Short, Table } from '../parts.js'
import { command } from '../shell.js'

const nameOf = index => `${index.type}.${index.name}`
const slowly = { every: 5, stale: 30 }

function Sentence({ index, counts, value, chosen, field }) {
  if (index.building) return html`The index of ${nameOf(index)} is being built. <em>It has ${many(index.actors, 'actor')} so far.</em>`
  if ((value || chosen.length > 0) && seesPayloads()) {
    const terms = index.then ? [...chosen, value && `${field}=${value}`].filter(Boolean).join(' and ') : value
    return counts && html`${counts.next && 'More than '}${number(sum(counts.items, c => c.count))} of ${many(index.actors, 'actor')} with ${nameOf(index)} match ${terms}.`
  }
  const top = counts && !counts.next && !parameters().cursor && most(counts.items, c => c.count)
  return html`${many(index.actors, 'actor has', 'actors have')} a value in ${nameOf(index)}.${' '}
    ${top?.count > 1 && html`<em>For ${number(top.count)} it is <${Short} of=${top.value} />.</em>`}`
}

/** Writes a value as /v1 reads it: a plain word needs no quotes. */
export const written = value => (typeof value === 'string' && /^(?!true$|false$|null$)[a-z][\w-]*$/i.test(value) ? value : JSON.stringify(value))

const Counts = ({ items, all, field, choose }) => html`
  <${Table} columns=${[field, ['Actors', 'right'], ['', 'wide']]}>${items.map(({ value, count }) => html`
    <tr>
      <td class="grow"><a class="row name medium" href=${changed({ ...choose(written(value)), cursor: '' })}><${Short} of=${value === '' ? '""' : value} /></a></td>
      <td class="right">${number(count)}</td>
      <td class="wide"><span class="meter short"><i class="age2" style=${{ width: percent(count, Math.max(count, all)) }} /></span></td>
    </tr>`)}
  <//>`

const Found = ({ items, field, shown }) => html`
  <${Table} columns=${['Actor', field, ...shown]}>${items.map(({ type, id, value, fields, fields_large }) => html`
    <tr key=${id}>
      <td><${ActorLink} row of=${{ type, actor: id }} /></td><td class="grow second"><${Short} of=${value} /></td>
      ${shown.map(name => html`<td class="second">${fields_large?.[name] ? bytes(fields_large[name].size)
        : fields?.[name] === undefined ? '–' : html`<${Short} of=${fields[name]} />`}</td>`)}
    </tr>`)}
  <//>`

/** Returns the place of the address in an index. `among` has a line for the value of each earlier field. */
function placeIn(index, among) {
  const columns = [index.cell, ...index.then ?? []]
  const values = among ? among.split('\n').slice(0, columns.length - 1) : []
  const chosen = values.map((value, i) => `${columns[i]}=${value}`)
  const isLast = values.length === columns.length - 1
  return {
    chosen,
    isLast,
    field: columns[values.length],
    equalities: [...chosen, ...(index.where ?? []).map(c => `${c.field}=${JSON.stringify(c.equals)}`)],
    choose: value => (isLast ? { value } : { among: [...values, value].join('\n') }),
  }
}

export function Find() {
  const { index: name, among, value, fields, descending, cursor } = parameters()
  const [indexes, failure] = useLive('indexes', slowly)
  const index = indexes?.items.find(x => nameOf(x) === name) ?? indexes?.items.find(x => `${x.type}.${x.cell}` === name) ?? indexes?.items[0]
  const place = index && placeIn(index, among)
  const where = index && !index.building && seesPayloads() && place.field + (value ? ':' + value : '')
  const others = place?.equalities.map(text => '&where=' + encodeURIComponent(text)).join('')
  const lists = value || fields || (place?.isLast && place.chosen.length > 0)
  const [counts, error] = useLive(where && 'actors:count' + query({ type: index.type, by: where, descending, cursor: !lists && cursor }) + others, slowly)
  const [found, refusal] = useLive(where && lists && 'actors' + query({ type: index.type, where, fields, descending, cursor }) + others, slowly)
  if (!index) {
    return html`<${Screen} title="Actors" say=${indexes && 'No field has an index.'} error=${failure}>
      ${indexes && html`<${Empty} title="Nothing to search" command="pawl indexes">
        Actors are found and counted here by the fields that their type declares with an index.<//>`}
    <//>`
  }
  const page = lists ? found : counts
  return html`
    <${Screen} title="Actors" say=${html`<${Sentence} index=${index} counts=${counts} value=${value} ...${place} />`} error=${error ?? refusal}>
      <${Filter} names=${['value', 'fields']} example="a value, or a range such as 100..200; fields:title,price shows fields" />
      <div class="tabs">${indexes.items.map(x => html`
        <a href=${changed({ index: nameOf(x), among: '', value: '', fields: '', cursor: '' })} aria-current=${x === index}>${nameOf(x)}</a>`)}
      </div>
      ${page?.items.length > 0 && html`
        <p class="third"><a href=${changed({ descending: descending ? '' : 'true', cursor: '' })}>${descending ? 'Lowest first' : 'Highest first'}</a></p>
        <${lists ? Found : Counts} items=${page.items} all=${index.actors} field=${index.then ? place.field : 'Value'} choose=${place.choose} shown=${fields?.split(',') ?? []} />`}
      ${page?.items.length === 0 && html`<${Empty} title="No actor matches" command=${command('pawl actors count', '', index.type, place.field, ...place.equalities.map(text => '--where=' + text))}>
        An actor is found once it has written the field.<//>`}
      ${!seesPayloads() && html`<p class="third">The values are hidden from your role.</p>`}
      <${Pages} next=${page?.next} />
    <//>`
}
