// The panel with one failure, and the time line of latencies.
import { $, el, put, num, secs, ago, median, colours as c, surface, line, label } from './base.js'
import { feed, victims, verb, MEMORY } from './feed.js'

let picked // the time of the failure that has the pointer or the focus
const shown = () => feed.failures.find(f => f.at === picked) ?? feed.failures.at(-1)

// Orders that wait are above the line, and orders that were booked below it.
const drawFailure = surface($('.last canvas'), (g, w, h) => {
  const f = shown()
  const base = h - 40
  line(g, c['line-2'], 1, [[0, base + 0.5], [w, base + 0.5]])
  if (!f) return
  const span = 4 * Math.ceil(((f.again || feed.now) - f.at) / 2.8)
  const from = f.at - span / 5
  const near = feed.answers.filter(a => a.at > from && a.at - a.took < from + span)
  const bins = []
  for (let i = 0; i < 20 && from + (i * span) / 20 < feed.now; i++) {
    const [begin, end] = [i, i + 1].map(n => from + (n * span) / 20)
    bins.push({
      waiting: near.filter(a => a.hit && a.at - a.took < end && a.at > begin).length + feed.waiting.filter(o => o.sent < end).length,
      booked: near.filter(a => !a.refused && a.at > begin && a.at <= end).length,
    })
  }
  const up = (base - 4) / Math.max(20, ...bins.map(b => b.waiting))
  const down = 22 / Math.max(14, ...bins.map(b => b.booked))
  bins.forEach((b, i) => {
    g.fillStyle = c.amber
    g.fillRect((i * w) / 20, base, w / 20 - 1.5, -b.waiting * up)
    g.fillStyle = c.a2
    g.fillRect((i * w) / 20, base + 2, w / 20 - 1.5, b.booked * down)
  })
  const x = t => Math.round(((t - from) / span) * w) + 0.5
  line(g, c.red, 1, [[x(f.at), 0], [x(f.at), h - 13]])
  label(g, c.red, 'right', verb(f), x(f.at), h - 6)
  if (!f.again) return
  line(g, c['ink-2'], 1, [[x(f.again), 0], [x(f.again), h - 13]])
  label(g, c['ink-2'], 'left', `continues after ${secs(f.again - f.at)}`, Math.min(x(f.again) + 2, w - 110), h - 6)
})

export function showFailure() {
  const f = shown()
  if (!f) return
  put($('.last h2 b'), victims(f))
  put($('.last h2 span'), `${verb(f)} ${ago(feed.now - f.at)}`)
  put($('.waited'), f.again ? `${num(f.waited)} waited` : `${num(feed.waiting.length)} wait`)
  drawFailure()
}

const crosses = new Map() // buttons, by the time of their failures

function placeCross(f, x) {
  if (!crosses.has(f.at)) {
    const button = $('.crosses').appendChild(el('button', ''))
    button.onpointerenter = button.onfocus = () => (picked = f.at)
    button.onpointerleave = button.onblur = () => (picked = undefined)
    crosses.set(f.at, button)
  }
  crosses.get(f.at).style.left = `${x}px`
  crosses.get(f.at).ariaLabel = `${victims(f)} ${verb(f)}: ${f.waited} orders waited, ${secs(f.highest)} at most`
}

// The line is the median, pale bars reach the highest latency outside of outages, and amber ones
// that of a failure. A young run fills a shorter axis.
export const showTimeline = surface($('.time canvas'), (g, w, h) => {
  const [left, top, base] = [48, 18, h - 18]
  const span = [150, 300].find(s => feed.now < s) ?? MEMORY
  const from = feed.now - span
  const x = t => left + ((t - from) / span) * (w - left - 12)
  const y = s => base - (Math.log10(Math.min(Math.max(s, 0.001), 10) / 0.001) / 4) * (base - top)
  for (const s of [0.001, 0.01, 0.1, 1, 10]) {
    line(g, c.line, 1, [[left, y(s) + 0.5], [w, y(s) + 0.5]])
    label(g, c['ink-3'], 'right', s < 1 ? secs(s) : `${s} s`, left - 6, y(s))
  }
  for (let s = 0; s < span; s += span < MEMORY ? 60 : 120) label(g, c['ink-3'], 'center', ago(s), x(feed.now - s), h - 7)

  const step = span / 150
  const medians = []
  g.fillStyle = c.a0
  for (const [bin, answers] of Map.groupBy(feed.answers.filter(a => !a.hit && a.at > from + step), a => Math.floor(a.at / step))) {
    const took = answers.map(a => a.took)
    const [middle, highest] = [y(median(took)), y(Math.max(...took))]
    g.fillRect(x(bin * step) - w / 520, highest, w / 260, middle - highest)
    medians.push([x(bin * step), middle])
  }
  line(g, c.a3, 1.5, medians)

  const usual = median(medians.map(m => m[1])) ?? base
  for (const f of feed.failures.filter(f => f.at > from)) {
    const at = Math.round(x(f.at))
    const longest = y(f.again ? f.highest : feed.now - (feed.waiting[0]?.sent ?? feed.now))
    line(g, c.amber, 4, [[at, usual], [at, Math.min(usual, longest)]])
    line(g, c.red, f.at === picked ? 1 : 0.4, [[at, top - 3], [at, longest - 2]])
    for (const side of [-3, 3]) line(g, c.red, f.at === picked ? 2.4 : 1.6, [[at - side, 5], [at + side, 11]])
    placeCross(f, at)
  }
  for (const [at, button] of crosses) if (at <= from && crosses.delete(at)) button.remove()
})
