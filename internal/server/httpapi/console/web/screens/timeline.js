// The arithmetic of a waterfall. A span is [from, to], in milliseconds.
import { most, sum, time } from '../format.js'

export const length = spans => sum(spans, ([from, to]) => to - from)

/** Returns the parts of a span that none of the others covers. */
function without([from, to], others) {
  const rest = []
  for (const [a, b] of [...others.toSorted((x, y) => x[0] - y[0]), [to, to]]) {
    if (Math.min(a, to) > from) rest.push([from, Math.min(a, to)])
    from = Math.max(from, b)
  }
  return rest
}

/** Returns the spans from each note of a kind to the next of the kinds that end it. */
function spansOf(notes, begins, ends, last) {
  return notes.flatMap((note, i) =>
    begins.includes(note.event) ? [[time(note.time), time(notes.slice(i).find(n => ends.includes(n.event))?.time) ?? last]] : [])
}

const piecesOf = () => ({ callees: [], below: [], notes: [], own: [], onDisk: [], retrying: [], parked: [], setbacks: [] })

function actionRow(action, of) {
  const ended = time(action.ended)
  const tries = (action.failures ?? []).map(t => [time(t.time) - t.ran_ns / 1e6, time(t.time)])
  const row = { ...piecesOf(), step: of.step, action, caller: of, sent: Math.max(of.sent, time(action.began)), end: action.status === 'retrying' ? Math.max(ended, of.end) : ended }
  row.began = row.sent
  row.own = action.status === 'retrying' ? [] : [[Math.max(row.sent, ended - action.ran_ns / 1e6), ended]]
  row.retrying = tries.length ? without([row.sent, row.end], row.own) : []
  row.setbacks = tries.map(([, end]) => end)
  return row
}

function reminderRow(reminder, of, now) {
  const end = time(reminder.ended) ?? now
  return { ...piecesOf(), step: of.step, reminder, caller: of, linked: true, sent: time(reminder.set), began: end, end }
}

/**
 * Returns the rows of a story: steps, actions and reminders, each with its times and the spans of its
 * own work. A row is `linked` if no outermost step waits for it.
 */
export function rowsOf({ steps, at }) {
  const path = []
  const rows = steps.map(step => {
    const end = time(step.ended) ?? time(at)
    const sent = Math.min(end, time(step.sent) ?? end)
    const [caller, before] = [path[step.depth - 1], path[step.depth]]
    const row = { ...piecesOf(), step, sent, end, caller, notes: step.notes ?? [], began: Math.max(sent, Math.min(end, time(step.began) ?? end)) }
    row.chain = step.id && before?.step.id === step.id ? before.chain : row // the first step of its invocation
    row.linked = Boolean(caller && (caller.linked || row.chain.step.link))
    caller?.below.push(row)
    if (!row.chain.step.link) caller?.callees.push(row)
    return (path[step.depth] = row)
  })
  for (const row of rows) {
    const actions = row.step.actions?.map(a => Object.assign(actionRow(a, row), { linked: row.linked })) ?? []
    row.below.push(...actions, ...(row.step.reminders?.map(r => reminderRow(r, row, time(at))) ?? []))
    row.below.sort((a, b) => (a.chain ?? a).sent - (b.chain ?? b).sent)
    row.parked = spansOf(row.notes, ['park', 'failure'], ['resume', 'redo'], row.end)
    row.setbacks = row.notes.filter(n => n.event === 'retry').map(n => time(n.time))
    const lastBegan = row.step.ran_ns ? row.end - row.step.ran_ns / 1e6 : row.end
    row.retrying = row.setbacks.length ? without([row.setbacks[0], lastBegan], row.parked) : []
    row.others = [...row.callees, ...actions].map(c => [c.sent, c.end])
    row.onDisk = (row.step.on_disk ?? []).map(span => [time(span.from), time(span.to) ?? row.end])
    row.own = without([row.began, row.end], [...row.others, ...row.parked, ...row.retrying, ...row.onDisk])
  }
  const withBelow = row => [row, ...row.below.flatMap(withBelow)]
  return rows.filter(r => !r.caller).flatMap(withBelow)
}

/** Of over 400 rows, keeps only the longest of the callees with one method, and the chosen row. */
export function foldSiblings(rows, chosen) {
  if (rows.length <= 400) return rows
  const kept = new Set(rows.filter(r => !r.caller))
  for (let row = chosen; row; row = row.caller) kept.add(row)
  for (const row of kept) {
    for (const other of new Set(row.below).difference(new Set(row.callees))) kept.add(other)
    for (const equal of Map.groupBy(row.callees, c => `${c.step.type}.${c.step.method}`).values()) {
      kept.add(Object.assign(most(equal, c => c.end - c.sent), { equals: equal.length }))
    }
  }
  return rows.filter(r => kept.has(r))
}

/** Returns the axis: x maps a time to percent. The longest times in which nothing runs or retries are folded. */
export function axisOf(rows) {
  const from = Math.min(...rows.map(r => r.sent))
  const to = Math.max(from + 0.001, ...rows.map(r => r.end))
  const busy = rows.flatMap(r => [...r.own, ...r.retrying])
  const idle = length(without([from, to], busy))
  const gaps = length(busy) ? without([from, to], busy).filter(gap => length([gap]) > Math.max(100, 0.43 * (to - from - idle))) : []
  const folds = gaps.sort((a, b) => length([b]) - length([a])).slice(0, 3)
  const rest = to - from - length(folds)
  const folded = 0.25 * rest
  const saved = t => sum(folds, ([a, b]) => Math.max(0, Math.min(1, (t - a) / (b - a))) * (b - a - folded))
  const x = t => (99 * (t - from - saved(t))) / (rest + folds.length * folded)
  return { from, to, folds, x, parts: without([from, to], folds) }
}
