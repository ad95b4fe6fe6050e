// The plan of a redo or a resume.
import { number } from './format.js'
import { stepName } from './names.js'
import { html } from './parts.js'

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
  asks: 'has happened, and needs your choice',
}

// These words replace those that promise another run of a step which the deployed code does not come to.
const missingFates = {
  again: 'is dropped',
  was_undone: 'was undone',
  undo: 'is undone',
  report: 'has happened, has no undo, and is reported',
  repeat: 'has happened, and is dropped',
  same_key: 'may have happened',
}

function fateOf(s) {
  if (s.may_be_cause) return 'has failed, perhaps with the error of the run: repeat it only if no later step has taken its place'
  if (s.missing) return `${missingFates[s.fate] ?? fates[s.fate]}; the deployed code does not come to it`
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
      <span class=${s.choose || s.overtaken ? 'plum' : ''}>The ${s.kind} <b>${s.name}</b> ${fateOf(s)}${s.overtaken && ', although later requests to its actor have passed it'}.</span>
      ${choose && (s.choose || name in choices || (overrules && hasHappened.includes(s.fate))) && html`<span class="buttons">
        ${button('keep', isQuestion ? 'Keep the answer' : 'Keep')}${button('repeat', isQuestion ? 'Ask again' : 'Repeat')}</span>`}
    </li>
    ${s.below && html`<li><ul>${s.below.map(inner => html`<${Step} of=${inner} />`)}</ul></li>`}`
}

/** Without `choose`, the plan has no buttons. */
export const Plan = ({ of, more, ...choosing }) => html`
  <div class="plan">
    <p><b>${of.run}</b>${more > 0 && ` and ${number(more)} more`}: ${of.from ? `from ${of.from}` : 'replayed up to the present step'}${of.why && `, since ${of.why}`}</p>
    <ul>
      ${of.steps?.map(s => html`<${Step} of=${s} ...${choosing} />`)}
      ${of.kept_refusal && html`<li><b>${of.kept_refusal}</b> keeps its error. If the run has stopped because of that error, and no later step has taken its place, redo it from that step.</li>`}
      ${of.fails_again && html`<li class="red">The run is left alone: no step would run again, and on the deployed code it would stop with the same error. Deploy a correction, or choose a step.</li>`}
      ${of.cleared?.map(name => html`<li>The action <b>${name}</b> loses its saved progress.</li>`)}
    </ul>
    ${of.children?.map(child => html`<${Plan} of=${child} ...${choosing} />`)}
  </div>`
