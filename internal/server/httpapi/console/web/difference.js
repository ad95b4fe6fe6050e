// An error, and the two values of a replay that differs from its record.
import { invocationLink } from './address.js'
import { parse } from './api.js'
import { plain } from './names.js'
import { html, isObject } from './parts.js'

// The wording is that of replay.Conflict.Values. A browser test fails if it changes.
const wording = /(the \w[\w -]* ".*?") has the (input|subject) (.*), and (?:is recorded with the input|was asked with the subject) (.*?)(?: \((\S+) is (.*), and was (.*)\)| \((the [^()]*)\))?$/s

function parsed(text) {
  try {
    return parse(text)
  } catch { // it is only the beginning of a long value
    return undefined
  }
}

/** Returns the lines of a value as [text, marked]. The lines of the member with a path, such as "items[0].price", are marked. */
function linesOf(value, marked, path = '', indent = '', label = '') {
  const isMarked = path === marked
  if (!isObject(value) || isMarked || !Object.keys(value).length) {
    return (label + JSON.stringify(value, null, 2)).split('\n').map(line => [indent + line, isMarked])
  }
  const list = Array.isArray(value)
  const members = Object.entries(value).flatMap(([name, x]) => list ? linesOf(x, marked, `${path}[${name}]`, indent + '  ')
    : linesOf(x, marked, path ? `${path}.${name}` : name, indent + '  ', `${JSON.stringify(name)}: `))
  return [[indent + label + (list ? '[' : '{'), false], ...members, [indent + (list ? ']' : '}'), false]]
}

function Side({ title, text, member, part }) {
  const value = parsed(text)
  const lines = value === undefined ? [[text, !member]] : linesOf(value, member ?? '')
  const shown = member && !lines.some(([, marked]) => marked) ? [...lines, [`${member}: ${part}`, true]] : lines
  return html`<div><h3>${title}</h3><pre tabindex="0">${shown.map(([line, marked]) => (marked ? html`<mark>${line}\n</mark>` : line + '\n'))}</pre></div>`
}

/** Shows why some runs have stopped, and what to do. */
export const Advice = ({ of }) => of && html`<p class="advice">${plain(of.cause)} <b>${of.text}</b>
  ${of.undos?.map(id => html` <a class="mono linked" href=${invocationLink(id)}>${id}</a>`)}</p>`

/** Shows the fixes that the worker added to the error of a parked run. The Advice and its buttons take the place of those with a command. */
export function Fixes({ of }) {
  const textsOf = ({ code, detail }) => ({ hint: detail?.split('\n').slice(1), remedy: [detail] })[code] ?? []
  const fixes = (of?.causes ?? []).filter(cause => cause.kind !== 'application').flatMap(textsOf)
  return fixes.filter(fix => !/pawl (runs|invocations) |--accept/.test(fix)).map(fix => html`<p>${fix}</p>`)
}

/** Leaves out the sentences of an error that name flags of the command line. The Advice takes their place. */
const withoutFlags = text => text.replace(/\. Resume the run with --.*?(?=\. (?:New steps|Changed steps|Steps that|The run is canceled)|$)/s, '')

/** Shows the text of an error, or else the difference in its data, which a monitor does not get. */
export function Trouble({ text, stack, data }) {
  const [, step, what, present, recorded, member, is, was, remark] = wording.exec(data?.difference ?? '') ?? []
  const more = stack ?? (typeof data?.difference === 'string' && data.difference)
  if (!step) return html`<pre class="trouble" tabindex="0"><span>${plain(withoutFlags(text))}</span>${more && html`<span class="third">${'\n\n' + more}</span>`}</pre>`
  return html`
    <div class="difference">
      <p>The code gives ${step} another ${what} than its record has${member && html`: <b>${member}</b> differs`}${remark && `: ${remark}`}.</p>
      <${Side} title="Recorded" text=${recorded} member=${member} part=${was} />
      <${Side} title="The present code" text=${present} member=${member} part=${is} />
    </div>`
}
