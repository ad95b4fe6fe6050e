// The search field and its list of results. The index is built when the field is first used.
const root = new URL("..", document.currentScript.src)
const field = document.querySelector("search input")
const results = document.querySelector("search output")
const make = (tag, properties) => Object.assign(document.createElement(tag), properties)

let findSections

function result({ url, title, heading, text, terms }) {
  const from = text.lastIndexOf(" ", text.toLowerCase().indexOf(terms[0]) - 40) + 1
  const link = make("a", { href: new URL(url, root), onclick: () => results.replaceChildren() })
  link.append(
    make("b", { textContent: title === heading ? title : `${title} › ${heading}` }),
    make("span", { textContent: `${from ? "… " : ""}${text.slice(from, from + 130)} …` }),
  )
  return link
}

function search() {
  if (!field.value.trim()) return results.replaceChildren()
  if (!findSections) return results.replaceChildren("Loading the index …")
  const best = findSections(field.value).slice(0, 12)
  results.replaceChildren(...best.map(result))
  if (!best.length) results.append("No section has all of these words.")
}

async function loadIndex() {
  const load = name => new Promise(onload => document.head.append(make("script", { src: new URL(`assets/${name}`, root), onload })))
  await Promise.all(["minisearch.js", "ranking.js", "sections.js"].map(load))
  findSections = await window.indexManual(window.manual)
  search()
}

field.addEventListener("input", search)
field.addEventListener("input", loadIndex, { once: true })

addEventListener("keydown", event => {
  const stops = [field, ...results.children]
  const at = stops.indexOf(document.activeElement)
  const next = at < 0 ? { "/": 0 } : { ArrowDown: at + 1, ArrowUp: at - 1 }
  if (event.key in next) {
    event.preventDefault()
    stops[next[event.key]]?.focus()
  }
  if (event.key === "Enter" && at === 0) stops[1]?.click()
  if (event.key === "Escape") results.replaceChildren()
})

const menu = document.querySelector("#menu")
menu.scrollTop = menu.querySelector("[aria-current]")?.offsetTop - menu.clientHeight * 0.8
