// The parts that several screens use. Values of the application only ever become text nodes.
import { h } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import htm from 'htm'
import { actorPath, changed, go, link, parameters } from './address.js'
import { acted, mayAct, seesPayloads, session } from './api.js'
import { many } from './format.js'
import { isWorkflow, runLink } from './names.js'
import { visible } from './visible.js'

export const html = htm.bind(h)

const ring = 'M6 1.8a4.2 4.2 0 1 0 .01 0'
const pause = 'M3.2 2.5h1.2v7H3.2zM7.6 2.5h1.2v7H7.6z'
const again = 'M9.6 4.4A4 4 0 1 0 10 6.6M9.9 1.8v2.8H7.1'
const shapes = {
  scheduled: ring + 'M6 3.6V6l1.6 1',
  queued: 'M2.5 2.5h7v7h-7z',
  running: 'M3.5 3v6l5-3z',
  waiting: 'M2.5 2.5h7v7h-7z',
  retrying: again,
  parked: pause,
  paused: pause,
  question: 'M3.8 4.4a2.2 2.2 0 1 1 3.3 1.9C6.4 6.7 6 7 6 8M6 9.2v1.2',
  failed: 'm3 3 6 6M9 3 3 9',
  done: 'M2.5 6.5 5 9l4.5-5.5',
  canceled: ring + 'M3.2 8.8l5.6-5.6',
  no_host: 'M6 1.5 11 10.5H1zM6 5v2.6M6 8.4v1',
  circle: again,
  limit: 'M1.5 2.5h9L7 6.5V10H5V6.5z',
}
const words = { no_host: 'no host', circle: 'deadlock', limit: 'at its limit', question: 'waits for an event' }

/** A status has a shape and a word, and a colour only if it needs attention. */
export const Status = ({ of, children }) => html`
  <span class="status ${of}">
    <svg viewBox="0 0 12 12" aria-hidden="true"><path d=${shapes[of]} /></svg>${children ?? words[of] ?? of}
  </span>`

/** A link to the actor of something, or else to its limit or type. j and k stop at those of a `row`. */
export const ActorLink = ({ of, of: { type, actor, limit }, row }) => html`
  <a class=${row ? 'name row' : 'name'} href=${actor && isWorkflow(of) ? runLink(of) : actor ? link(actorPath(type, actor)) : limit ? link('limits') : link('actors', { type })}>
    ${actor ? html`<span class="second">${type}/</span>${actor}` : limit ? html`<span class="second">Limit </span>${limit}` : type}
  </a>`

export const commas = list => list.flatMap((x, i) => (i ? [', ', x] : [x]))

/** The frame of a screen. It begins with a sentence, which screen readers hear at most every 10 s. */
export function Screen({ title, above, tools, say, error, children }) {
  const sentence = useRef()
  const [spoken, speak] = useState('')
  useEffect(() => {
    document.title = visible(`${title} · ${session.value?.app ?? 'Pawl'}`)
    const timer = setInterval(() => speak(sentence.current.textContent), 10000)
    return () => clearInterval(timer)
  }, [title])
  return html`
    <header class="top"><h1>${above && html`${above}<span class="third"> / </span>`}${title}</h1>${tools}</header>
    <p class="say" ref=${sentence}>${error ? html`<span class="red">${error.message}</span>` : say}</p>
    <p class="unseen" role="status">${spoken}</p>
    ${children}`
}

export const Empty = ({ title, command, children }) => html`
  <div class="empty"><b>${title}</b>${children}${command && html`<pre>${command}</pre>`}</div>`

/** A button that changes something. It is greyed for a role that may not. */
export const Act = ({ look = '', children, ...rest }) => html`
  <button type="button" class="button ${look}" disabled=${!mayAct()}
    title=${mayAct() ? undefined : 'Your role may only read'} ...${rest}>${children}</button>`

/** A column is a title, or [title, classes]. A new table grows by ten rows a frame, so that no key waits for it. */
export function Table({ columns, children: rows, ...rest }) {
  const [drawn, draw] = useState(10)
  useEffect(() => void (drawn < rows.length && draw(drawn + 10)))
  return html`
    <table ...${rest}>
      <thead><tr>${columns.map(c => [c].flat()).map(([title, classes]) =>
        title ? html`<th class=${classes}>${title}</th>` : html`<td class=${classes} />`)}</tr></thead>
      <tbody>${rows.slice(0, drawn)}</tbody>
    </table>`
}

/** Shows the [name, value] pairs that have a value. */
export const Facts = ({ of }) => html`
  <dl>${of.map(([name, value]) => (value ? html`<dt>${name}</dt><dd>${value}</dd>` : null))}</dl>`

/** Links that set one parameter of the address. A choice is [value, label]. */
export const Tabs = ({ name, choices, current = parameters()[name] ?? '' }) => html`
  <div class="tabs">${choices.map(([value, label]) => html`
    <a href=${changed({ [name]: value, cursor: '' })} aria-current=${value === current}>${label}</a>`)}
  </div>`

export const Pages = ({ next }) => html`
  <p class="buttons pages">
    ${parameters().cursor && html`<a class="button" href=${changed({ cursor: '' })}>First page</a>`}
    ${next && html`<a class="button" href=${changed({ cursor: next })} onClick=${() => scrollTo(0, 0)}>Next page</a>`}
  </p>`

/** One field for the named parameters of the address, as name:value. A bare word is for the first name. */
export function Filter({ names, example }) {
  const present = parameters()
  const quoted = value => (/[\s"]/.test(value) ? `"${value.replace(/["\\]/g, '\\$&')}"` : value)
  const text = names.filter(n => present[n]).map(n => `${n}:${quoted(present[n])}`).join(' ')
  function apply(event) {
    event.preventDefault()
    const field = event.target.filter
    const next = Object.fromEntries([...names, 'cursor'].map(n => [n, '']))
    for (const [, name = names[0], inQuotes, bare] of field.value.matchAll(/(?:(\w+):)?(?:"((?:\\.|[^"\\])*)"|(\S+))/g)) {
      if (!names.includes(name)) {
        field.setCustomValidity(`There is no filter ${name}. Use ${names.join(', ')}.`)
        return field.reportValidity()
      }
      next[name] = bare ?? inQuotes.replace(/\\(.)/g, '$1')
    }
    field.blur()
    go(changed(next))
  }
  return html`
    <form class="filter" role="search" aria-label="This list" onSubmit=${apply}>
      <input id="filter" key=${text} aria-label="Filter" autocomplete="off" spellcheck=${false} placeholder=${example}
        defaultValue=${text} onInput=${event => event.target.setCustomValidity('')} /><kbd>/</kbd>
    </form>`
}

export const isObject = value => typeof value === 'object' && value !== null && !JSON.isRawJSON?.(value)
export const cut = (text, length) => (text.length > length ? text.slice(0, length - 1) + '…' : text)

export function Json({ of, absent = 'nothing' }) {
  if (of === undefined) return html`<p class="third">${seesPayloads() ? absent : 'hidden from your role'}</p>`
  return html`<pre tabindex="0">${cut(JSON.stringify(of, null, 2), 100000)}</pre>`
}

/** A value in one line: names pale, values plain, lists as their length. */
export function Short({ of }) {
  const brief = x =>
    Array.isArray(x) ? many(x.length, 'item') : isObject(x) ? '…' : typeof x === 'string' ? cut(x, 200) : JSON.stringify(x)
  if (!isObject(of) || Array.isArray(of)) return brief(of)
  return Object.entries(of).slice(0, 12).map(([name, x]) =>
    html`<span class="pair"><span class="third">${name}</span> ${brief(x)}</span>`)
}

/**
 * Returns [rows, held]. While the pointer or the focus is in the table, or `hold` is set, rows keep
 * their places and none is added. After an act the table lets go until it shows the effect.
 */
export function useSteady(items, keyOf, hold) {
  const last = useRef({}).current
  const inUse = hold || document.querySelector('main tbody:hover, main tbody:focus-within')
  const held = Boolean(items && last.rows?.length && inUse && last.taken > acted.value + 1000)
  const fresh = new Map(items?.map(x => [keyOf(x), x]))
  if (held) last.rows = last.rows.map(x => fresh.get(keyOf(x)) ?? x)
  else if (last.rows !== items) Object.assign(last, { rows: items, taken: Date.now() })
  return [last.rows ?? [], held]
}

/** Returns a ref for an element, and its width. */
export function useWidth() {
  const ref = useRef()
  const [width, set] = useState(0)
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => requestAnimationFrame(() => set(entry.contentRect.width)))
    observer.observe(ref.current)
    return () => observer.disconnect()
  }, [])
  return [ref, width]
}
