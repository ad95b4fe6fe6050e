// Searches all sections in the browser. They are loaded when the field is first used.
const root = new URL("..", document.currentScript.src)
const field = document.querySelector("search input")
const results = document.querySelector("search output")
const make = (tag, properties) => Object.assign(document.createElement(tag), properties)

// A section must have every word. Headings count most, and decisions and generated references less than guides.
function score([url, ...parts], words) {
  const [title, heading, text] = parts.map(part => part.toLowerCase())
  const points = word => 3 * title.includes(word) + 8 * heading.includes(word) + Math.log2(text.split(word).length)
  return words.reduce((all, word) => all * points(word), url.includes("decisions/") ? 0.1 : url.includes("api/") ? 0.5 : 1)
}

function result([url, title, heading, text], word) {
  const from = text.lastIndexOf(" ", text.toLowerCase().indexOf(word) - 40) + 1
  const link = make("a", { href: new URL(url, root), onclick: () => results.replaceChildren() })
  link.append(
    make("b", { textContent: title === heading ? title : `${title} › ${heading}` }),
    make("span", { textContent: `${from ? "… " : ""}${text.slice(from, from + 130)} …` }),
  )
  return link
}

function search() {
  const words = field.value.toLowerCase().match(/\S+/g)
  if (!words || !window.sections) return results.replaceChildren()
  const best = window.sections.map(section => [score(section, words), section]).filter(([n]) => n).sort(([a], [b]) => b - a)
  results.replaceChildren(...best.slice(0, 12).map(([, section]) => result(section, words[0])))
  if (!best.length) results.append("No section has all of these words.")
}

field.addEventListener("input", search)
field.addEventListener("input", () => document.head.append(make("script", { src: new URL("assets/sections.js", root), onload: search })), { once: true })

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
