// The acts of an operator that several screens offer.
import { useRef, useState } from 'preact/hooks'
import { actorPath, go, invocationLink, query, segment } from './address.js'
import { request, useLive } from './api.js'
import { attempt, Dialog, open } from './dialog.js'
import { Check, Field, schemaOf, ValueFields, valueOf } from './form.js'
import { bytes, many, number } from './format.js'
import { mostLoaded } from './large.js'
import { callName, codeName, isOver, methodName, plain } from './names.js'
import { Act, html, Json } from './parts.js'
import { Plan } from './plan.js'
import { clearing, ClearProgress } from './progress.js'
import { Reach, Undos } from './undos.js'

const deciding = accept => ({ route: 'resume', needs: 'parked', done: 'Resumed', accept, ...(accept === 'writes' && { undos: 'An error runs' }) })

// An act has the label of its button, the question of its dialog, and the word for the notice afterwards. `ofRuns` replaces its effect for runs.
const verbs = {
  retry: { label: 'Try now', ask: n => `Try ${n} now?`, needs: 'retrying', done: 'Started the next attempt of', effect: 'Each starts its next attempt at once. An action keeps its idempotency key.' },
  wake: { label: 'Wake now', ask: n => `Wake ${n} now?`, route: 'retry', needs: 'waiting', done: 'Ended the sleep of', effect: 'Each continues as if its sleep were over.' },
  resume: {
    label: 'Resume',
    needs: 'parked',
    done: 'Resumed',
    effect: 'Each method runs again with the same input. Its recorded actions are not repeated, except those that ended with a declared error.',
    ofRuns: 'Each continues with the code that is deployed now. Recorded steps are not repeated. If there are exceptions, a plan below lists them.',
    body: ({ accept }) => (accept ? { accept } : {}),
  },
  // The decisions about a held method. The plan of the dry run says what each does.
  writes: { label: 'End with its writes', ask: n => `End ${n}, and keep the writes?`, ...deciding('writes') },
  loss: { label: 'Lose the fields', ask: n => `Continue ${n} without the fields that the code lacks?`, ...deciding('loss') },
  recorded: { label: 'Use the recorded result', ask: n => `Continue ${n} with the recorded result?`, ...deciding('recorded') },
  anew: { label: 'Do the step again', ask: n => `Continue ${n}, and do the step again?`, ...deciding('new') },
  skip: { label: 'Skip', needs: 'parked', done: 'Skipped', effect: 'Each ends with the error canceled, and its actor continues with the next request.', undos: 'This sends' },
  answer: {
    label: 'Set result',
    ask: n => `Set the result of ${n}?`,
    done: 'Set the result of',
    effect: 'Each ends with the result that you enter here. Its method does not run again, and its caller cannot tell the difference.',
    undos: 'An error runs',
    fields: () => html`<${ValueFields} label="Result (null if there is none)" /><${Field} label="Or an error" name="message" />`,
    body: fields => (fields.message ? { error: { message: fields.message } } : { value: valueOf(fields) }),
  },
  cancel: {
    label: 'Cancel',
    done: 'Canceled',
    effect: 'Each ends with the error canceled, as soon as its code has returned. A method whose effect stands runs to its end instead, unless you use force.',
    ofRuns: 'Each ends with the error canceled. That is final: a canceled run cannot be resumed or redone.',
    undos: 'This sends',
    fields: () => html`<${Field} label="Reason" name="reason" /><${Check} label="By force: do not wait for running code" name="force" />`,
    body: ({ reason, force }) => ({ reason, force: Boolean(force) }),
  },
  // The acts on reports get their labels and effects from the report.
  send: { route: 'resume', needs: 'parked', ask: (n, label) => `${label} for ${n}?`, done: 'Sent the undo of' },
  close: { route: 'skip', needs: 'parked', ask: n => `Close ${n}?`, done: 'Closed' },
}

const offered = { parked: ['resume', 'skip', 'answer', 'cancel'], retrying: ['retry', 'answer', 'cancel'] }

/** Returns the acts that can work on invocations with some statuses. */
export const offerFor = statuses => ['retry', 'resume', 'skip', 'answer', 'cancel']
  .filter(verb => statuses.some(s => !isOver(s) && (offered[s] ?? ['answer', 'cancel']).includes(verb)))

/** Returns the acts for a held method, which takes no plain cancel. */
export const offerForHeld = hold => ['resume', ...decisionsOn(hold), 'skip']

const decisionsOn = hold => (hold.unreadable ? (hold.lost ? ['loss'] : []) : hold.begins_anew ? ['anew'] : hold.differs ? ['recorded', 'anew'] : ['writes'])

/** Shows what an act does to the effects, the writes and the undos of the held methods of a dry run. */
const HeldPlans = ({ of }) => of.length > 0 && html`
  <div class="undos holds">
    ${of.slice(0, 20).map(x => html`<p><b>${nameOf(x)}</b> holds its actor.</p><ul>${x.plan.map(sentence => html`<li>${sentence}</li>`)}</ul>`)}
    ${of.length > 20 && html`<p>And ${number(of.length - 20)} more held methods.</p>`}
  </div>`

const fates = {
  runs: 'New, and will run',
  changed: 'Changed',
  in_doubt: 'May have happened with the recorded input, and will be sent again with the new input unless you settle it',
  abandons: 'Happened, and will be abandoned and listed under Reports',
  unproven: 'Happened, and perhaps no longer reached',
  causes: 'Does not match the code, and is accepted only with the recorded results',
}

/** Reports whether an error, which may be undefined, or one of its remedies names a resume with --accept. */
const offersAccept = error => [error, ...error?.causes ?? []].some(part => part?.detail?.includes('--accept'))

/** Shows the plans of some runs whose replay differs, and asks for the decision. */
const Accept = ({ plans }) => html`
  <ul>${Object.entries(fates).map(([fate, words]) => {
    const steps = [...new Set(plans.flatMap(plan => plan?.[fate] ?? []))]
    return steps.length > 0 && html`<li>${words}: ${steps.slice(0, 20).join(', ')}${steps.length > 20 && ` and ${number(steps.length - 20)} more`}</li>`
  })}</ul>
  <label>If the code still does not match the recorded steps<select name="accept">
    <option value="">Park the run again</option>
    <option value="recorded">Continue with the recorded result</option>
    <option value="new">Run the step as a new step, without undoing the recorded one</option>
  </select></label>`

const nameOf = ({ invocation: x }) => (x.report || x.method.startsWith('@') ? callName(x.report?.of ?? x) : `${x.type}/${x.actor} ${x.method}`)

/** Names the requests of a resume that were passed. With `include`, the operator has to ask for them. */
const Passed = ({ of, include }) => of.length > 0 && html`
  <ul class="plum">
    ${of.slice(0, 20).map(x => html`<li><b>${nameOf(x)}</b>: ${x.invocation.advice?.cause}</li>`)}
    ${of.length > 20 && html`<li>and ${number(of.length - 20)} more</li>`}
  </ul>
  ${include && html`<${Check} label="Also resume ${many(of.length, 'request')} that may no longer be wanted" onChange=${event => include(event.target.checked)} />`}`

/** Asks about the invocations that a dry run has found, and acts on those that are still in that state, and in the `filter`. */
function Confirm({ verb, words, selected, counted = selected.length, filter, owed, reach, plans, then }) {
  const { label, ask = n => `${label} ${n}?`, done, effect, ofRuns = effect, fields, body, undos, accept, route = verb } = { ...verbs[verb], ...words }
  const [result, setResult] = useState(null)
  const [withPassed, include] = useState(selected.length === 1)
  const passed = verb === 'resume' ? selected.filter(x => x.invocation.passed) : []
  const found = withPassed || !passed.length ? selected : selected.filter(x => !x.invocation.passed)
  const noun = ['run', 'report'].find(sort => selected.every(x => x.invocation[sort])) ?? 'invocation'
  const names = new Map(found.map(x => [x.id, nameOf(x)]))
  async function submit(values) {
    const ids = [...names.keys()] // the dry run of a cancel or an answer lists the waiting ones first, so that none of them begins
    if (!['cancel', 'answer'].includes(route)) ids.reverse() // the oldest first, so that resumed ones keep their order
    const states = new Map(found.map(x => [x.id, x.shown]))
    const refused = []
    for (let i = 0; i < ids.length; i += 1000) {
      const part = ids.slice(i, i + 1000)
      const shown = Object.fromEntries(part.map(id => [id, states.get(id)]))
      const { value } = await request('POST', 'invocations:' + route, { body: { ids: part, if: filter, shown, accept, ...body?.(values), ...clearing(values) } })
      refused.push(...Object.entries(value.refused ?? {}))
    }
    then?.()
    const text = `${done} ${many(ids.length - refused.length, noun)}.`
    return refused.length ? setResult({ text, refused }) : text
  }
  if (result) {
    return html`<${Dialog} title="${result.text} ${number(result.refused.length)} refused:">
      <ul>${result.refused.slice(0, 100).map(([id, why]) => html`<li><b>${names.get(id)}</b>: ${plain(why.detail)}</li>`)}</ul>
    <//>`
  }
  const count = many(found.length, noun)
  const [held, others] = [found.filter(x => x.plan), found.filter(x => !x.plan)]
  return html`
    <${Dialog} title=${ask(count, label)} verb=${verb === 'cancel' ? `Cancel ${count}` : label} waits=${!found.length} submit=${submit}>
      ${counted !== selected.length && html`<p class="plum">The page has counted ${number(counted)}, and the command applies to ${number(selected.length)}.</p>`}
      ${(others.length > 0 || !held.length) && html`
        <p class="second">${noun === 'run' ? ofRuns : effect}</p>
        <ul>
          ${others.slice(0, 5).map(x => html`<li>${nameOf(x)}</li>`)}
          ${others.length > 5 && html`<li class="third">and ${number(others.length - 5)} more</li>`}
        </ul>`}
      <${HeldPlans} of=${held} />
      ${plans && html`<div class="plans">${plans.map(group => html`<${Plan} of=${group.plan} more=${group.count - 1} />`)}</div>`}
      <${Passed} of=${passed} include=${selected.length > 1 && include} />
      ${noun !== 'report' && html`<${Reach} of=${reach} />`}
      ${undos && html`<${Undos} title=${undos} of=${Object.values(owed).flat()} />`}
      ${fields?.()}
      ${['retry', 'resume'].includes(verb) && noun === 'run' && html`<${ClearProgress} id=${found[0].id} />`}
      ${verb === 'resume' && others.some(x => x.invocation.differs || offersAccept(x.invocation.error)) && html`<${Accept} plans=${found.map(x => x.invocation.accept)} />`}
    <//>`
}

/**
 * Buttons for acts on invocations. `on` is {filter}, or {ids} with an optional filter `if`. By default their `status` determines the
 * buttons. `words` has the label and the effect of each act that lacks them. Further buttons, the children, stand before Cancel.
 * `count` is the number that the page shows for `on`. The dialog warns if its dry run finds another number.
 */
export function Acts({ on, count, then, calm, status, words = {}, offer = offerFor([status]), children }) {
  const begin = verb => attempt(async () => {
    const { needs, accept, route = verb } = verbs[verb] // one route tries an action and ends a sleep
    const { value } = await request('POST', 'invocations:' + route, { body: { ...on, accept, dry_run: true } })
    const found = value.items.filter(x => (needs ? x.status === needs : !isOver(x.status)) && !(verb === 'resume' && x.invocation.report))
    if (!found.length) return 'Nothing is left to do: their state has changed.'
    open(html`<${Confirm} verb=${verb} words=${words[verb]} selected=${found} counted=${count} filter=${on.filter ?? on.if} owed=${value.undos ?? {}} reach=${value.reach ?? {}} plans=${value.plans} then=${then} />`)
  })
  const button = verb => html`
    <${Act} look=${['resume', 'retry', 'send'].includes(verb) && !calm && offer.length < 5 ? 'main' : ''} onClick=${() => begin(verb)}>
      ${words[verb]?.label ?? verbs[verb].label}${verbs[verb].fields && '…'}
    <//>`
  return html`<div class="buttons">${offer.filter(verb => verb !== 'cancel').map(button)}${children}${offer.includes('cancel') && button('cancel')}</div>`
}

/** The fields for an input. If the SDK knows no type for it, they have the shape of an earlier input. */
function Input({ type, method, schema: declared = {}, value }) {
  const schema = Object.keys(declared).length ? declared : undefined
  const guessed = method && !schema && value === undefined
  const [earlier, error] = useLive(guessed && 'invocations' + query({ type, method, order: 'oldest', limit: 1 }), { every: 3600 })
  if (guessed && !earlier && !error) return html`<${Field} label="Input" required placeholder="loading" value="" />`
  const example = earlier?.items[0]?.input
  return html`<${ValueFields} label="Input" schema=${schema ?? (example === undefined ? undefined : schemaOf(example))} value=${value} />`
}

/** The fields for an actor of a type, a method, and its input. */
function Target({ type, actor, method, input }) {
  const [known, error] = useLive('types/' + segment(type), { every: 60 })
  const [chosen, choose] = useState(method)
  if (!known && !error) return html`<${Field} label="Method" required placeholder="loading" value="" />`
  const methods = known?.methods ?? []
  const present = methods.find(m => m.name === (chosen ?? methods[0].name))
  return html`
    ${!actor && html`<${Field} label="Id of the ${type}" name="actor" required />`}
    ${present
      ? html`<label>Method<select name="method" value=${present.name} onChange=${event => choose(event.target.value)}>
          ${methods.map(m => html`<option value=${m.name}>${methodName(m.name)}</option>`)}</select></label>`
      : html`<${Field} label="Method" name="method" required defaultValue=${method} />`}
    <${Input} key=${chosen} type=${type} method=${present?.name} schema=${present?.input} value=${chosen === method ? input : undefined} />`
}

function Call(target) {
  const [read, setRead] = useState(null)
  const key = useRef(crypto.getRandomValues(new Uint32Array(4)).join('-')) // a second try after a lost answer runs nothing twice
  async function submit({ actor = target.actor, method, ...fields }) {
    const body = { type: target.type, id: actor, method, input: valueOf(fields), key: key.current }
    const answer = await request('POST', 'invocations', { body, headers: { Prefer: 'respond-async' } })
    const id = answer.headers.get('Pawl-Invocation')
    if (!id) return setRead(answer) // a read-only method leaves no invocation
    go(invocationLink(id))
    return `Called ${codeName({ type: target.type, method })}.`
  }
  return html`<${Dialog} title="Call ${target.type}${target.actor ? '/' + target.actor : ''}" verb="Call" submit=${submit}>
    <${Target} ...${target} />
    ${read && html`<div role="status"><h3>Result</h3><${Json} of=${read.value} /></div>`}
  <//>`
}

/** Opens the form for a call. Only `type` of {type, actor, method, input} is required. */
export const call = target => open(html`<${Call} ...${target} />`)

/** Opens that form with the input of an invocation's first step. */
export const callAgain = step => attempt(async () => void call({ ...step, input: await wholeInput(step, `invocations/${step.id}/input?step=1`) }))

/** Returns the input of something for a form, which must never get less than the whole of it. */
async function wholeInput({ input, input_large: large }, path) {
  if (!large) return input
  if (large.size > mostLoaded) throw new Error(`The input has ${bytes(large.size)}, which is too much for a form. Download it, and send it with the command line.`)
  const { value } = await request('GET', path)
  if (value === undefined) throw new Error('The input is not JSON, so a form cannot have it.')
  return value
}

export const reminderPath = (of, name) => `${actorPath(of.type, of.actor)}/reminders/${segment(name)}`

/** Opens the form for a reminder of {type, actor}: a new one, or the one named `reminder`. */
export const remind = of => attempt(async () => {
  const old = of.reminder ? (await request('GET', reminderPath(of, of.reminder))).value : {}
  async function submit({ name = old.name, method, delay, every, zone, ...fields }) {
    const repeat = /[ @]/.test(every.trim()) ? { cron: every.trim(), zone: zone.trim() } : { every: every.trim() }
    const when = delay ? { delay } : repeat.cron ? {} : { at: old.next }
    const target = old.input_large ? {} : { method, input: valueOf(fields) } // without a method the server keeps both
    await request('PUT', reminderPath(of, name), { body: { ...target, misfire: old.misfire, ...repeat, ...when } })
    return `The reminder ${name} is set.`
  }
  open(html`<${Dialog} title="Reminder ${old.name ?? ''} of ${of.type}/${of.actor}" verb="Set" submit=${submit}>
    ${!old.name && html`<${Field} label="Name" name="name" required />`}
    <${Field} label="Next in (90s, 2h; 1ms for now)" name="delay" required=${!old.next && !old.every && !old.cron} placeholder=${old.name && 'as before'} />
    <${Field} label="Then every (24h, or a cron expression)" name="every" placeholder=${old.input_large ? 'as before' : 'only once'} defaultValue=${old.every ?? old.cron} />
    <${Field} label="Time zone of the expression" name="zone" placeholder="UTC" defaultValue=${old.zone} />
    ${old.input_large
      ? html`<p class="second">Its method and its input of ${bytes(old.input_large.size)} stay as they are. To change those, use pawl schedules set.</p>`
      : html`<${Target} type=${of.type} actor=${of.actor} method=${old.method} input=${old.input} />`}
  <//>`)
})

export function runReminder(of) {
  const maySkip = ['skip', 'wait'].includes(of.overlap)
  const submit = () => request('POST', reminderPath(of, of.reminder) + '/run').then(() => `${maySkip ? 'Fired' : 'Started'} ${of.reminder}.`)
  open(html`<${Dialog} title="Run ${of.method.startsWith('@') ? '' : of.method + ' of '}${of.type}/${of.actor} now?" verb="Run" submit=${submit}>
    <p>Its schedule stays as it is.${maySkip && ` While an earlier run is open, this firing ${of.overlap === 'wait' ? 'waits or ' : ''}is skipped, like any other.`}</p>
  <//>`)
}

export function unremind(of) {
  const submit = () => request('DELETE', reminderPath(of, of.reminder)).then(() => `Removed ${of.reminder}.`)
  open(html`<${Dialog} title="Remove the reminder ${of.reminder} of ${of.type}/${of.actor}?" verb="Remove" submit=${submit} />`)
}

export const PauseButton = ({ path, paused }) => html`
  <${Act} onClick=${() => attempt(() => request('POST', path + (paused ? '/unpause' : '/pause')).then(() => ''))}>
    ${paused ? 'Resume' : 'Pause'}
  <//>`
