// The plan of a redo or a resume.
import { number } from './format.js'
import { stepName } from './names.js'
import { html } from './parts.js'

const kindWords = { question: 'wait for', delegate: 'child' }
const fates = {
  again: 'runs again',
  was_undone: 'was undone, and runs again',
  undo: 'is undone first, and runs again',
  report: 'happens a second time; its first effect has no undo, and is listed under Reports',
  repeat: 'has happened, and runs again',
  keeps_result: 'keeps its result',
  same_key: 'may have happened, and runs again with the same key',
  keeps_answer: 'keeps its event',
  goes_on: 'continues',
  asks: 'has happened, and needs your choice',
}

// These words replace those that promise another run of a step which the deployed code does not come to.
const missingFates = {
  again: 'is dropped',
  was_undone: 'was undone',
  undo: 'is undone',
  report: 'has happened, has no undo, and is listed under Reports',
  repeat: 'has happened, and is dropped',
  same_key: 'may have happened',
}

function fateOf(s) {
  if (s.may_be_cause) return 'failed, and may have caused the error of the run: repeat it only if no later step replaced it'
  if (s.missing) return `${missingFates[s.fate] ?? fates[s.fate]}; the deployed code does not reach it`
  return s.at_most_once ? 'may have happened, and is not tried again, since it must happen at most once' : fates[s.fate]
}

// An operator may overrule the fates of the steps that have happened.
export const hasHappened = ['undo', 'report', 'repeat', 'keeps_result', 'keeps_answer']

function Step({ of: s, choices = {}, choose, overrules }) {
  const name = s.choose ?? [s.name, stepName(s.name)].find(n => n in choices) ?? s.name
  const button = (choice, label) => html`
    <button type="button" class="button" aria-pressed=${choices[name] === choice} aria-label="${label}: ${s.name}"
      onClick=${() => choose(name, choices[name] === choice ? undefined : choice)}>${label}</button>`
  const isQuestion = s.kind === 'question'
  return html`
    <li>
      <span class=${s.choose || s.overtaken ? 'plum' : ''}>The ${kindWords[s.kind] ?? s.kind} <b>${s.name}</b> ${fateOf(s)}${s.overtaken && ', although its actor has since run later requests'}.</span>
      ${choose && (s.choose || name in choices || (overrules && hasHappened.includes(s.fate))) && html`<span class="buttons">
        ${button('keep', isQuestion ? 'Keep the event' : 'Keep')}${button('repeat', isQuestion ? 'Wait again' : 'Repeat')}</span>`}
    </li>
    ${s.below && html`<li><ul>${s.below.map(inner => html`<${Step} of=${inner} />`)}</ul></li>`}`
}

/** Without `choose`, the plan has no buttons. */
export const Plan = ({ of, more, ...choosing }) => html`
  <div class="plan">
    <p><b>${of.run}</b>${more > 0 && ` and ${number(more)} more`}: ${of.from ? `from ${of.from}` : 'replayed up to the present step'}${of.why && `, since ${of.why}`}</p>
    <ul>
      ${of.steps?.map(s => html`<${Step} of=${s} ...${choosing} />`)}
      ${of.kept_refusal && html`<li><b>${of.kept_refusal}</b> keeps its error. If the run stopped because of that error, and no later step replaced this one, redo it from that step.</li>`}
      ${of.fails_again && html`<li class="red">The run is left alone: no step would run again, and on the deployed code it would stop with the same error. Deploy a fix, or choose a step.</li>`}
      ${of.cleared?.map(name => html`<li>The action <b>${name}</b> loses its saved progress.</li>`)}
    </ul>
    ${of.children?.map(child => html`<${Plan} of=${child} ...${choosing} />`)}
  </div>`
