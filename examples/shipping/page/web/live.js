// The texts of the live page. Each number comes from the feed.
import { $, el, put, num, many, secs, median } from './base.js'
import { feed, follow, victims, verb, waitingAt, titleOf, hostOf } from './feed.js'
import { drawNames, drawShips } from './map.js'
import { showFailure, showTimeline } from './plots.js'

// sentence returns a subject that stays the same while only numbers change, a statement, and a remark.
function sentence() {
  const broken = feed.invariants.find(i => i.broken)
  const f = feed.failures.at(-1)
  const wait = many(feed.waiting.length, 'order waits', 'orders wait')
  if (broken) return ['broken', broken.broken, '']
  if (feed.stale) return ['stale', 'The simulator does not answer.', 'This is the last picture that it has sent.']
  if (f && (!f.again || feed.waiting.some(o => o.sent < f.again))) {
    const others = feed.answers.some(a => a.at - a.took > f.at)
    return ['outage', `${victims(f)} ${f.nodes.length > 1 ? 'were' : 'was'} ${verb(f)}. ${wait}${others ? ',' : '.'}`, others ? 'others continue.' : '']
  }
  if (feed.waiting.length) return ['slow', `${wait}`, 'for more than half a second.']
  if (f && feed.now - f.again < 8) {
    return ['again', `Work continues. ${many(f.waited, 'order')} waited,`, `${secs(f.highest)} at most. Nothing is lost.`]
  }
  return ['calm', 'Orders keep flowing.', feed.count ? `${many(feed.count, 'failure')} so far, and nothing is lost.` : 'No node has failed yet.']
}

let spoken
function showSentence() {
  const [subject, statement, remark] = sentence()
  put($('.say span'), statement)
  put($('.say em'), remark)
  $('.say span').classList.toggle('bad', subject === 'broken')
  if (subject !== spoken) put($('.spoken'), `${statement} ${remark}`)
  spoken = subject
}

// Each kind of worker has one bar, which its two replicas share by their actors.
const replicas = [
  ['booking', () => [feed.manager], n => (n ? 'orders, their manager' : 'orders')],
  ['voyages', () => feed.ships, n => many(n, 'voyage')],
  ['depots', () => feed.ports, n => many(n, 'depot')],
].flatMap(([kind, actors, describe]) => {
  const two = [`${kind}-1`, `${kind}-2`].map(name => ({ name, actors, describe, bar: el('i', ''), text: el('p', '', el('b', '', name), ' ', el('span', '')) }))
  $('.hosts').append(el('div', 'pair', el('div', 'bar', ...two.map(r => r.bar)), ...two.map(r => r.text)))
  return two
})

function showReplicas() {
  for (const { name, actors, describe, bar, text } of replicas) {
    const dead = feed.down.includes(name)
    const n = actors().filter(a => a.host === name).length
    bar.className = text.className = dead ? 'dead' : ''
    bar.style.flexGrow = 4 + (100 * n) / actors().length
    put(text.lastChild, dead ? verb(feed.failures.at(-1)) : describe(n))
  }
}

function showInvariants() {
  feed.invariants.forEach((inv, i) => {
    const row = $('.true').children[i] ?? $('.true').appendChild(el('li', '', el('span', '', `${inv.name}:`), el('b', '')))
    put(row.lastChild, `${num(inv.got)} of ${num(inv.want)}`)
    row.lastChild.className = inv.broken ? 'bad' : ''
  })
}

function showLatency() {
  const recent = feed.answers.filter(a => a.at > feed.now - 10)
  const refused = recent.filter(a => a.refused).length
  put($('.median'), recent.length ? secs(median(recent.map(a => a.took))) : 'no')
  put($('.highest'), secs(feed.answers.reduce((most, a) => Math.max(most, a.took), 0)))
  put($('.rate'), `${many(recent.length, 'order')} in 10 s${refused ? `, ${refused} refused` : ''}`)
}

function showTable() {
  const body = $('details tbody')
  const all = [...feed.ports, ...feed.ships]
  while (body.rows.length > all.length) body.deleteRow(-1)
  all.forEach((x, i) => {
    const row = body.rows[i] ?? body.insertRow()
    const cells = [titleOf(x), num(x.cargo ?? x.containers), x.from ? '' : num(waitingAt(x)), hostOf(x)]
    cells.forEach((text, j) => put(row.cells[j] ?? row.insertCell(), text))
  })
}

let polls = 0
follow(() => {
  showSentence()
  $('main').classList.toggle('stale', feed.stale)
  if (feed.stale) return
  showReplicas()
  showInvariants()
  showFailure()
  drawShips()
  if (polls++ % 5) return
  showLatency()
  showTimeline()
  drawNames()
  if ($('details').open) showTable()
})
