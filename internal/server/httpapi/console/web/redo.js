// The dialog that lets runs repeat their steps. It shows the plans first, and does only what it has shown.
import { useEffect, useState } from 'preact/hooks'
import { query } from './address.js'
import { request, useLive } from './api.js'
import { Dialog, open } from './dialog.js'
import { Check } from './form.js'
import { many } from './format.js'
import { plain, stepName } from './names.js'
import { Act, html } from './parts.js'
import { hasHappened, Plan } from './plan.js'
import { ClearProgress } from './progress.js'

const post = async body => (await request('POST', 'invocations:redo', { body })).value

const hasStep = (plan, is) => plan.steps?.some(is) || plan.children?.some(child => hasStep(child, is))

function Refusals({ of = {} }) {
  const groups = Object.entries(Object.groupBy(Object.values(of), why => why.detail))
  return groups.slice(0, 10).map(([detail, all]) => html`<p class="red">${many(all.length, 'run')} left alone: ${plain(detail)}</p>`)
}

/** The choice of the first step, among those of one of the runs. */
function From({ on, from, set }) {
  const [first] = useLive(on.filter && 'invocations' + query({ status: 'parked,failed', ...on.filter, limit: 1 }), { every: 3600 })
  const id = on.ids?.[0] ?? first?.items[0]?.id
  const [run] = useLive(id && `invocations/${id}/steps`, { every: 3600 })
  const isOne = on.ids?.length === 1
  const names = new Set([...run?.steps.slice(-200).map(s => (isOne ? exactStep(s.name) : stepName(s.name))) ?? [], ...(from ? [from] : [])])
  return html`
    <label>From the step<select name="from" value=${from} onChange=${event => set(event.target.value)}>
      <option value="">None: replay, and continue at the present step</option>
      ${[...names].map(name => html`<option value=${name}>${name.replace(/#1$/, '')}</option>`)}
    </select></label>`
}

/** Returns the name by which a redo finds exactly one step of a timeline. */
export const exactStep = unique => (unique === stepName(unique) ? unique + '#1' : unique)

function Redo({ on, from: first = '', then }) {
  const [wish, setWish] = useState({ from: first, choices: {}, again: false, clears: [] })
  const [overrules, setOverrules] = useState(false)
  const [shown, setShown] = useState({}) // the answer to a wish
  const [result, setResult] = useState(null)
  const chosen = choice => Object.keys(wish.choices).filter(name => wish.choices[name] === choice)
  const order = { from: wish.from, keep: chosen('keep'), repeat: chosen('repeat'), again: wish.again, clear_progress: wish.clears.length ? wish.clears : undefined }
  useEffect(() => {
    let current = true
    post({ ...on, ...order, dry_run: true }).then(answer => ({ ...answer, wish }), error => ({ error, wish })).then(answer => current && setShown(answer))
    return () => (current = false)
  }, [wish])
  const plans = shown.items?.filter(plan => !plan.fails_again) ?? []
  async function redo() {
    if (shown.wish !== wish) return
    const left = {}
    for (let i = 0; i < plans.length; i += 1000) {
      const digests = Object.fromEntries(plans.slice(i, i + 1000).map(plan => [plan.id, plan.digest]))
      Object.assign(left, (await post({ ...order, ids: Object.keys(digests), digests })).refused)
    }
    then?.()
    const text = `Redid ${many(plans.length - Object.keys(left).length, 'run')}.`
    return Object.keys(left).length ? setResult({ text, left }) : text
  }
  if (result) return html`<${Dialog} title=${result.text}><${Refusals} of=${result.left} /><//>`
  const choose = (name, choice) => setWish({ ...wish, choices: { ...wish.choices, [name]: choice } })
  const clear = (name, on) => setWish({ ...wish, clears: on ? [...wish.clears, name] : wish.clears.filter(other => other !== name) })
  const isPlanning = shown.wish !== wish
  const count = many(plans.length, 'run')
  const has = is => plans.some(plan => hasStep(plan, is))
  const asks = has(s => s.fate === 'asks')
  return html`
    <${Dialog} title=${plans.length ? `Redo ${count}?` : 'Redo'} verb=${plans.length > 0 && `Redo ${count}`} waits=${isPlanning || asks} submit=${redo} wide>
      <${From} on=${on} from=${wish.from} set=${from => setWish({ ...wish, from, choices: {} })} />
      <p class="second">The earlier steps keep their results. This step and the later ones run again, with the code that is deployed now.</p>
      <div class="plans" aria-busy=${isPlanning}>
        ${shown.groups?.map(group => html`<${Plan} of=${group.plan} more=${group.count - 1} choices=${wish.choices} choose=${choose} overrules=${overrules} />`)}
        ${!shown.wish && html`<p class="third">Planning…</p>`}
      </div>
      ${has(s => s.choose) && html`<p class="plum">Pawl cannot know whether the marked steps should happen again.${' '}
        ${asks ? 'Choose for each.' : 'Unless you choose, it follows the plan, and lists each under Reports.'}</p>`}
      ${has(s => !s.choose && hasHappened.includes(s.fate)) && html`<${Check} checked=${overrules} onChange=${() => setOverrules(!overrules)} label="Overrule the plan for other steps" />`}
      <${ClearProgress} id=${on.ids?.[0]} onChange=${clear} />
      ${(shown.already || wish.again) && html`<${Check} checked=${wish.again} onChange=${() => setWish({ ...wish, again: !wish.again })}
        label="Also the ${shown.already ? many(shown.already.length, 'run') : 'runs'} that were already redone from this step" />`}
      ${shown.error && html`<p class="red" role="alert">${shown.error.message}</p>`}
      ${shown.items?.length === 0 && !shown.refused && !shown.already && html`<p class="red">No run is selected any more.</p>`}
      <${Refusals} of=${shown.refused} />
      ${shown.refused && order.keep.length + order.repeat.length > 0 && html`
        <p><button type="button" class="button" onClick=${() => setWish({ ...wish, choices: {} })}>Reset my choices</button></p>`}
    <//>`
}

/** `on` is {ids} or {filter}. The dialog begins with the plan from the step `from`. */
export const RedoButton = ({ on, from, then, look, children = 'Redo…' }) => html`
  <${Act} look=${look} onClick=${() => open(html`<${Redo} on=${on} from=${from} then=${then} />`)}>${children}<//>`

/** The button for runs that ask about undeclared steps. A redo without a step has that question in its plan. */
export const ChooseButton = ({ on, then }) => html`<${RedoButton} on=${on} then=${then} look="main">Choose…<//>`
