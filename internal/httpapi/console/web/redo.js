// The dialog that lets runs repeat their steps. It shows the plans first, and does only what it has shown.
import { useState } from 'preact/hooks'
import { request } from './api.js'
import { Dialog, open } from './dialog.js'
import { Field } from './form.js'
import { many, number } from './format.js'
import { Act, html } from './parts.js'

const fates = {
  again: 'runs again',
  was_undone: 'was undone, and runs again',
  undo: 'is undone first, and runs again',
  report: 'happens a second time; its first effect has no undo, and is reported',
  repeat: 'has happened, and runs again',
  keeps_result: 'keeps its result',
  same_key: 'may have happened, and runs again with the same key',
  keeps_answer: 'keeps its answer',
  goes_on: 'goes on',
}

const post = async body => (await request('POST', 'invocations:redo', { body })).value

const Plan = ({ of, more }) => html`
  <p><b>${of.run}</b>${more > 0 && ` and ${number(more)} more`}: ${of.from ? `from ${of.from}` : 'replayed up to the present step'}${of.why && `, since ${of.why}`}</p>
  <ul>
    ${of.steps?.map(s => html`<li class=${s.fate === 'report' || s.choose ? 'red' : ''}>The ${s.kind} <b>${s.name}</b> ${fates[s.fate]}.${s.choose && ` To decide, name ${s.choose} under Keep or Repeat.`}</li>`)}
    ${of.children?.map(child => html`<li><${Plan} of=${child} /></li>`)}
  </ul>`

function Refusals({ of = {} }) {
  const groups = Object.entries(Object.groupBy(Object.values(of), why => why.detail))
  return groups.map(([detail, all]) => html`<p class="red">${many(all.length, 'run')} refused: ${detail}</p>`)
}

const namesIn = (text = '') => text.split(',').map(name => name.trim()).filter(Boolean)

const Already = ({ of }) => of && html`<p>${many(of.length, 'run')} redone from this step already, and left alone.</p>`

function Redo({ on, then }) {
  const [{ order, plans, groups, already, text, refused }, set] = useState({})
  async function show(fields) {
    const wish = { from: fields.from, keep: namesIn(fields.keep), repeat: namesIn(fields.repeat) }
    const answer = await post({ ...on, ...wish, dry_run: true })
    set({ order: wish, already: answer.already, plans: answer.items, groups: answer.groups, refused: answer.refused })
  }
  async function redo() {
    const left = {}
    for (let i = 0; i < plans.length; i += 1000) {
      const digests = Object.fromEntries(plans.slice(i, i + 1000).map(plan => [plan.id, plan.digest]))
      Object.assign(left, (await post({ ...order, ids: Object.keys(digests), digests })).refused)
    }
    then?.()
    const done = `Redid ${many(plans.length - Object.keys(left).length, 'run')}.`
    return Object.keys(left).length ? set({ text: done, refused: left }) : done
  }
  if (text) return html`<${Dialog} title=${text}><${Refusals} of=${refused} /><//>`
  if (!plans?.length) {
    return html`<${Dialog} title="Redo from a step" verb="Show the plan" submit=${show}>
      <p class="second">That step and the later steps run again. Without a step a run is replayed, and goes on where it is.</p>
      <${Field} label="From the step" name="from" />
      <${Field} label="Keep these steps, with commas" name="keep" />
      <${Field} label="Repeat these steps" name="repeat" />
      <${Already} of=${already} />
      ${plans && !refused && !already && html`<p class="red">None of them is a parked or failed run.</p>`}
      <${Refusals} of=${refused} />
    <//>`
  }
  return html`<${Dialog} title="Redo ${many(plans.length, 'run')}?" verb="Redo" submit=${redo}>
    ${groups.map(group => html`<${Plan} of=${group.plan} more=${group.count - 1} />`)}
    <${Already} of=${already} />
    <${Refusals} of=${refused} />
  <//>`
}

/** `on` is {ids} or {filter}. */
export const RedoButton = ({ on, then }) => html`
  <div class="buttons"><${Act} onClick=${() => open(html`<${Redo} on=${on} then=${then} />`)}>Redo…<//></div>`
