// The picture of the calls that one holder holds up: each is a mark, and arrows point to what it waits for.
import { invocationLink, link } from '../address.js'
import { many, number, sum } from '../format.js'
import { codeName, methodName, plain } from '../names.js'
import { cut, html, useWidth } from '../parts.js'

const HEAD = 38 // height of the two lines above the marks of a group
const GAP = 30 // between groups

/** Returns the one scale of a page: the side of a mark, the distance of two, and the calls in one. */
export function scaleFor(waiting) {
  const [, side, pitch] = [[16, 12, 24], [150, 9, 11], [900, 6, 8], [8000, 3, 4], [19999, 2, 3], [Infinity, 3, 4]]
    .find(([limit]) => waiting <= limit)
  return { side, pitch, named: side === 12, calls: 10 ** Math.max(0, Math.floor(Math.log10(waiting / 2000))) }
}

export const titleOf = group => (group.depth === 0 ? 'queued' : group.type ? codeName(group) : 'others')

export const linkOf = (group, holder) => holder.limit && !group.depth ? link('limits') : link('invocations', group.depth
  ? { type: group.type, method: group.method, status: 'waiting,queued' }
  : { type: holder.type, id: holder.actor, status: 'queued' })

const pen = document.createElement('canvas').getContext('2d')
function widthOf(text) {
  pen.font = '600 12px Inter, sans-serif'
  return Math.ceil(pen.measureText(text).width)
}

/** Returns the texts and the size of a group whose marks stand in columns of `rows`. */
function measure(group, scale, rows) {
  const { begun, line, several } = group
  const [solid, hollow] = [begun, line].map(m => Math.ceil(m.count / scale.calls))
  const wide = n => Math.ceil(n / rows) * scale.pitch
  const count = number(begun.count || line.count) + (solid && hollow ? ` + ${number(line.count)} queued` : '') +
    (several ? `, ${number(several)} with more callees` : '')
  const names = [...(begun.calls ?? []), ...(line.calls ?? [])].map(c =>
    ({ id: c.id, text: cut(group.depth ? c.actor : c.for ? 'for ' + plain(c.for) : methodName(c.method), 32) }))
  const lineAt = scale.named ? [0, solid * scale.pitch] : [wide(solid) + (solid && 9), 0]
  const inner = scale.named ? 20 + Math.max(...names.map(n => widthOf(n.text))) : lineAt[0] + wide(hollow)
  const high = scale.named ? names.length : Math.min(rows, Math.max(solid, hollow))
  return { group, count, names, lineAt, width: Math.max(inner, widthOf(titleOf(group)), widthOf(count)), height: HEAD + high * scale.pitch }
}

/** Places each group to the right of the one that it waits for, and further branches below. */
function layOut(groups, scale, rows) {
  const boxes = []
  const path = [] // the last box of each depth
  let bottom = -14
  for (const group of groups.filter(g => g.begun.count + g.line.count)) {
    const parent = path[group.depth - 1]
    const beside = parent && parent === boxes.at(-1)
    const box = { ...measure(group, scale, rows), parent, x: parent ? parent.x + parent.width + GAP : 5, y: beside ? parent.y : bottom + 14 }
    bottom = Math.max(bottom, box.y + box.height)
    boxes.push((path[group.depth] = box))
  }
  return { boxes, rows, width: Math.max(0, ...boxes.map(b => b.x + b.width + 6)), height: Math.max(0, bottom + 4) }
}

function arrow({ parent, x, y }) {
  if (y === parent.y) return `M${x - 8} ${y + 8}H${parent.x + widthOf(titleOf(parent.group)) + 8}m4-3.5l-4 3.5 4 3.5`
  return `M${x - 8} ${y + 8}H${parent.x + 10}q-6 0-6-6V${parent.y + parent.height + 5}m-3.5 4l3.5-4 3.5 4`
}

/** Squares in columns, the oldest first, as one path for each age. Small ones in line share one outline. */
function Marks({ of, at: [x, y], inLine, rows, scale: { side, pitch, calls } }) {
  const hollow = inLine && side > 4
  const inset = hollow ? 0.7 : 0
  const edge = side - 2 * inset
  let drawn = 0
  const paths = [4, 3, 2, 1, 0].map(age => {
    let d = ''
    for (const end = sum(of.ages.slice(age)) / calls; drawn < end; drawn++) {
      d += `M${Math.floor(drawn / rows) * pitch + inset} ${(drawn % rows) * pitch + inset}h${edge}v${edge}h${-edge}z`
    }
    return d && html`<path class="marks age${age} ${hollow ? 'hollow' : ''}" d=${d} />`
  })
  return html`<g transform="translate(${x} ${y + HEAD})">
    ${paths}
    ${inLine && !hollow && drawn > 0 && html`<rect class="thin" x="-3.5" y="-3.5" rx="2"
      width=${Math.ceil(drawn / rows) * pitch + 6} height=${Math.min(drawn, rows) * pitch + 6} />`}
  </g>`
}

export function Picture({ holder, scale }) {
  const [element, room] = useWidth()
  const narrowest = layOut(holder.groups, scale, 70).width
  let plan
  for (let rows = scale.side > 4 && !scale.named ? 3 : 16; !plan || plan.width > Math.max(room, narrowest); rows++) {
    plan = layOut(holder.groups, scale, rows)
  }
  return html`<div class="picture" ref=${element}>${room > 0 && html`
    <svg width=${plan.width} height=${plan.height} role="group" aria-label="${many(holder.held, 'call')} behind ${holder.type} ${holder.actor}">
      ${plan.boxes.map(box => html`
        ${box.parent && html`<path class="thin" d=${arrow(box)} />`}
        <g transform="translate(${box.x} ${box.y})">
          <a href=${linkOf(box.group, holder)}>
            <text class="strong" y="12">${titleOf(box.group)}</text><text class="second" y="28">${box.count}</text>
          </a>
          <${Marks} of=${box.group.begun} at=${[0, 0]} rows=${plan.rows} scale=${scale} />
          <${Marks} of=${box.group.line} at=${box.lineAt} rows=${plan.rows} scale=${scale} inLine />
          ${box.names.map((n, i) => html`<a href=${invocationLink(n.id)}><text x="20" y=${HEAD + 10 + i * scale.pitch}>${n.text}</text></a>`)}
        </g>`)}
    </svg>`}</div>`
}
