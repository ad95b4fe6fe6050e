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

/** Returns a row for each step of a history, with its times, its callees, and the spans of its own work. */
export function rowsOf({ steps, at }) {
  const path = []
  const rows = steps.map(step => {
    const end = time(step.ended) ?? time(at)
    const sent = Math.min(end, time(step.sent) ?? end)
    const notes = step.notes ?? []
    const row = { step, sent, end, notes, began: Math.max(sent, Math.min(end, time(step.began) ?? end)), callees: [], caller: path[step.depth - 1] }
    row.caller?.callees.push(row)
    return (path[step.depth] = row)
  })
  for (const row of rows) {
    row.parked = spansOf(row.notes, ['park', 'failure'], ['resume'], row.end)
    row.failures = row.notes.filter(n => n.event === 'retry').map(n => time(n.time))
    row.setbacks = row.notes.filter(n => n.event === 'retry' || (n.event === 'action' && n.error)).map(n => time(n.time))
    const lastBegan = row.step.ran_ns ? row.end - row.step.ran_ns / 1e6 : row.end
    row.retrying = row.failures.length ? without([row.failures[0], lastBegan], row.parked) : []
    row.own = without([row.began, row.end], [...row.callees.map(c => [c.sent, c.end]), ...row.parked, ...row.retrying])
  }
  return rows
}

/** Of over 400 rows, keeps only the longest of the callees with one method, and the chosen row. */
export function foldSiblings(rows, chosen) {
  if (rows.length <= 400) return rows
  const kept = new Set(rows.filter(r => !r.caller))
  for (let row = chosen; row; row = row.caller) kept.add(row)
  for (const row of kept) {
    for (const equal of Map.groupBy(row.callees, c => `${c.step.type}.${c.step.method}`).values()) {
      kept.add(Object.assign(most(equal, c => c.end - c.sent), { equals: equal.length }))
    }
  }
  return rows.filter(r => kept.has(r))
}

/** Returns the axis: x maps a time to percent. A long while in which no step works or tries is folded. */
export function axisOf(rows) {
  const from = Math.min(...rows.map(r => r.sent))
  const to = Math.max(from + 0.001, ...rows.map(r => r.end))
  const busy = rows.flatMap(r => [...r.own, ...r.retrying])
  const folds = length(busy) ? without([from, to], busy).filter(([a, b]) => b - a > Math.max(100, 0.3 * (to - from))) : []
  const rest = to - from - length(folds)
  const folded = 0.25 * rest
  const saved = t => sum(folds, ([a, b]) => Math.max(0, Math.min(1, (t - a) / (b - a))) * (b - a - folded))
  const x = t => (99 * (t - from - saved(t))) / (rest + folds.length * folded)
  return { from, to, folds, x, parts: without([from, to], folds) }
}
