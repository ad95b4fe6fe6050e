// Draws the diagrams of a page in the colours of the site, and again when those change.
const diagrams = [...document.querySelectorAll("pre.mermaid")].map(node => [node, node.textContent])
const dark = matchMedia("(prefers-color-scheme: dark)")
let drawn = 0

function colour(name) {
  const probe = document.body.appendChild(document.createElement("i"))
  probe.style.color = `var(--${name})`
  const { color } = getComputedStyle(probe)
  probe.remove()
  return color
}

async function draw() {
  await document.fonts.load("14px Inter")
  const [paper, wash, line, ink, faint] = ["paper", "wash", "line", "ink", "faint"].map(colour)
  mermaid.initialize({
    startOnLoad: false,
    theme: "base",
    look: "classic",
    fontFamily: "Inter, sans-serif",
    sequence: { mirrorActors: false, height: 40 },
    themeVariables: {
      darkMode: dark.matches, fontFamily: "Inter, sans-serif", fontSize: "14px", background: paper, lineColor: faint, textColor: ink,
      primaryColor: wash, primaryBorderColor: faint, primaryTextColor: ink, edgeLabelBackground: paper,
      clusterBkg: paper, clusterBorder: line, titleColor: ink, noteBkgColor: wash, noteBorderColor: line, noteTextColor: ink,
    },
  })
  for (const [node, text] of diagrams) node.innerHTML = (await mermaid.render(`diagram-${++drawn}`, text)).svg
}

draw()
dark.addEventListener("change", draw)
