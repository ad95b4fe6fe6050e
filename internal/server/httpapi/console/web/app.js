// The frame: login, the rail, the screen of the address, and the keys.
import { render } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { address, base, go, link } from './address.js'
import { mayAct, missingShards, online, request, session, useLive } from './api.js'
import { attempt, Dialog, dialog, notice, open } from './dialog.js'
import { Field } from './form.js'
import { number } from './format.js'
import { isWorkflow } from './names.js'
import { Facts, html, Screen } from './parts.js'
import { switchScheme } from './plot.js'
import { Actor } from './screens/actor.js'
import { Actors } from './screens/actors.js'
import { Audit } from './screens/audit.js'
import { Components } from './screens/components.js'
import { Events } from './screens/events.js'
import { Find } from './screens/find.js'
import { History } from './screens/history.js'
import { Invocation } from './screens/invocation.js'
import { Invocations } from './screens/invocations.js'
import { Limits, PausedLimits } from './screens/limits.js'
import { Overview } from './screens/overview.js'
import { Problems } from './screens/problems.js'
import { Questions } from './screens/questions.js'
import { Reports } from './screens/reports.js'
import { Runs } from './screens/runs.js'
import { Schedules } from './screens/schedules.js'
import { Search, SearchField } from './screens/search.js'
import { Waits } from './screens/waits.js'
import { Workflow } from './screens/workflow.js'
import { Workflows } from './screens/workflows.js'

// The entries of the rail, each with its screens. The key of a screen is the first letter of its path, unless it has another.
const entries = [
  [{ path: 'workflows', key: 'k', title: 'Workflows', All: Workflows, One: Workflow }],
  [{ path: 'runs', title: 'Runs', All: Runs, One: Invocation }],
  [{ path: 'reports', key: 't', title: 'Reports', hint: 'effects to check by hand', All: Reports }],
  [{ path: 'problems', title: 'Problems', hint: 'stopped or failing work', All: Problems }, { path: 'needs', All: Problems }],
  [{ path: 'overview', title: 'Overview', All: Overview, beginsGroup: true }],
  [
    { path: 'waits', title: 'Waits', hint: 'what holds work up', tab: 'Calls', All: Waits },
    { path: 'questions', title: 'Awaited events', All: Questions },
    { path: 'limits', title: 'Limits', All: Limits },
  ],
  [
    { path: 'invocations', title: 'Invocations', hint: 'every call and run', tab: 'List', All: Invocations, One: Invocation },
    { path: 'history', title: 'History', All: History },
    { path: 'events', title: 'Events', All: Events },
  ],
  [{ path: 'actors', title: 'Actors', tab: 'By id', All: Actors, One: Actor }, { path: 'find', title: 'Actors by value', tab: 'By value', All: Find }],
  [{ path: 'schedules', title: 'Schedules', All: Schedules }],
  [{ path: 'components', title: 'Workers', All: Components }],
  [{ path: 'audit', key: 'u', title: 'Audit trail', All: Audit }],
]
const screens = [...entries.flat(), { path: 'search', All: Search }]
const keyOf = screen => screen.key ?? screen.path[0]

const showKeys = () => open(html`<${Dialog} title="Keys"><${Facts} of=${[
  ...screens.filter(s => s.title).map(s => ['g ' + keyOf(s), s.title]),
  ['j', 'next row'], ['k', 'previous row'], ['Enter', 'open the row'], ['x', 'select the row'],
  ['s', 'search'], ['/', 'filter the list'], ['Esc', 'leave a field'], ['Ctrl Enter', 'save'], ['?', 'these keys'],
].map(([key, effect]) => [html`<kbd>${key}</kbd>`, effect])} /><//>`)

function moveFocus(by) {
  const rows = [...document.querySelectorAll('main .row')]
  rows[Math.max(0, rows.indexOf(document.activeElement) + by)]?.focus()
}

const keys = {
  j: () => moveFocus(1),
  k: () => moveFocus(-1),
  x: () => document.activeElement.closest('tr')?.querySelector('[type=checkbox]')?.click(),
  s: () => document.getElementById('search').focus(),
  '/': () => (document.getElementById('filter') ?? document.getElementById('search')).focus(),
  '?': showKeys,
}

let lastKey
addEventListener('keydown', event => {
  if (dialog.value || event.metaKey || event.ctrlKey || event.altKey) return
  if (event.target.matches('input:not([type=checkbox], [type=range]), textarea, select')) {
    if (event.key === 'Escape') event.target.blur()
    return
  }
  const screen = lastKey === 'g' && screens.find(s => keyOf(s) === event.key)
  const act = screen ? () => go(link(screen.path)) : keys[event.key]
  lastKey = event.key
  if (act) event.preventDefault()
  act?.()
})

const Brand = () => html`
  <a class="brand" href=${base}>
    <img src="${base}icon.svg" width="18" height="18" alt="" /><b>Pawl</b><span class="third">${session.value?.app}</span>
  </a>`

function Rail({ current }) {
  const [problems] = useLive('problems', { every: 5 })
  const reports = problems?.reports ?? 0
  const trouble = problems && problems.parked - reports + (problems.retrying ?? 0) + (problems.on_disk ?? 0) + (problems.stalled ?? 0) + (problems.faults?.length ?? 0) + (problems.blocked?.length ?? 0) + (problems.behind?.length ?? 0) + (problems.dying ? 1 : 0)
  const { name, cookie } = session.value
  const logOut = () => attempt(() => request('DELETE', 'session').then(() => (session.value = null)))
  useEffect(() => void document.querySelector('nav [aria-current=page]')?.scrollIntoView({ block: 'nearest', inline: 'center' }), [current])
  return html`
    <nav aria-label="Screens">
      <${Brand} />
      <${SearchField} />
      ${entries.map(entry => html`
        <a href=${link(entry[0].path)} class=${entry[0].beginsGroup && 'apart'} data-hint=${entry[0].hint} aria-current=${entry === current && 'page'}>
          ${entry[0].title}${entry[0].All === Problems && trouble > 0 && html`<b class=${problems.parked > reports ? 'plum' : 'amber'}>${number(trouble)}</b>`}
          ${entry[0].All === Reports && reports > 0 && html`<b>${number(reports)}</b>`}
        </a>`)}
      <footer>
        ${name && html`<span>${name}${!mayAct() && ', may only read'}</span>`}
        ${cookie && html`<button class="plain" onClick=${logOut}>log out</button>`}
        <button class="plain" onClick=${showKeys}>keys</button>
        <button class="plain" onClick=${switchScheme}>light or dark</button>
        ${online.value ? html`<span>live</span>` : html`<span class="red">no answer; trying again</span>`}
      </footer>
    </nav>`
}

function Siblings({ entry, current }) {
  const tabs = entry?.filter(s => s.title) ?? []
  return tabs.length > 1 && html`<div class="siblings">${tabs.map(s => html`<a href=${link(s.path)} aria-current=${s === current}>${s.tab ?? s.title}</a>`)}</div>`
}

function Login() {
  const [error, setError] = useState(null)
  function submit(event) {
    event.preventDefault()
    request('POST', 'session', { body: { token: event.target.token.value } }).then(a => (session.value = a.value), setError)
  }
  return html`
    <main class="login">
      <${Brand} />
      <h1 class="say">This console needs your token.</h1>
      <form onSubmit=${submit}>
        <${Field} label="Token" name="token" type="password" autocomplete="current-password" required autofocus />
        ${error && html`<p class="red" role="alert">${error.message}</p>`}
        <div class="buttons"><button class="button main">Log in</button></div>
        <p class="third">If the server was given no token, open the link that it has printed, or enter the content of ~/.pawl/token.</p>
        <p class="third">A login lasts 12 hours, or until the server starts again.</p>
      </form>
    </main>`
}

/** Returns the path of the first screen, which shows the workflows if the application has any; undefined until that is known. */
function useHome(needed) {
  const [types, error] = useLive(needed && 'types', { every: 10 })
  const hasRuns = type => type.methods?.some(m => isWorkflow({ method: m.name }))
  if (types || error) return types?.items.some(hasRuns) ? 'workflows' : 'overview'
}

function App() {
  const [path, ...names] = address.value.pathname.slice(base.length).split('/')
  const home = useHome(session.value && !path)
  const [answer, error] = useLive(session.value !== null && 'session', { every: 60 })
  useEffect(() => void (answer && (session.value = answer)), [answer])
  if (session.value === null) return html`<${Login} />`
  const offline = !online.value && html`<p class="offline" role="alert">The server does not answer. This page is not up to date.</p>`
  if (!session.value) return html`<main class="login">${offline}${error?.message}</main>`
  const screen = screens.find(s => s.path === (path || home))
  const entry = entries.find(e => e.includes(screen))
  const Shown = names[0] ? screen?.One : screen?.All
  return html`
    <a class="skip" href="#main">Skip to the content</a>
    <${Rail} current=${entry} />
    <main id="main">
      ${offline}
      ${missingShards.value && html`<p class="offline" role="alert">This page is incomplete, since these shards do not answer: ${missingShards.value}.</p>`}
      <${PausedLimits} />
      ${!names[0] && html`<${Siblings} entry=${entry} current=${screen} />`}
      ${Shown ? html`<${Shown} names=${names} />` : path && html`<${Screen} title="Not found" say="There is no such screen." />`}
      ${dialog.value}
      <div role="status">${notice.value && html`<p class="bar notice">${notice.value}</p>`}</div>
    </main>`
}

/** Logs in with the code of a link that a server has printed. If the code is spent, the earlier login or the form remains. */
async function followLink() {
  const token = /^#login-(.+)/.exec(location.hash)?.[1]
  if (!token) return
  go(location.pathname + location.search, { replace: true })
  await request('POST', 'session', { body: { token } }).then(a => (session.value = a.value), () => {})
}

addEventListener('hashchange', followLink)
followLink().then(() => render(html`<${App} />`, document.getElementById('app')))
