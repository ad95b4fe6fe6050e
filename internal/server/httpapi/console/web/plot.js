// Time series, and the colour scheme that a canvas has to know.
import { signal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { sum } from './format.js'
import { html, useWidth } from './parts.js'

const prefersDark = matchMedia('(prefers-color-scheme: dark)')
const chosen = () => localStorage.getItem('pawl-scheme') ?? (prefersDark.matches ? 'dark' : 'light')
const scheme = signal(chosen())
prefersDark.addEventListener('change', () => (scheme.value = chosen()))
scheme.subscribe(name => (document.documentElement.style.colorScheme = name))

export function switchScheme() {
  scheme.value = scheme.value === 'dark' ? 'light' : 'dark'
  localStorage.setItem('pawl-scheme', scheme.value)
}

function options(element, { lines, format, logarithmic }) {
  const colour = name => {
    element.style.color = `var(--${name})`
    return getComputedStyle(element).color
  }
  const axis = { stroke: colour('ink-3'), font: '11px Inter', ticks: { show: false }, gap: 4 }
  const label = (t, step) => new Date(t * 1000).toTimeString().slice(0, step < 60 ? 8 : 5)
  const decades = (_, __, low, high) => {
    const all = [0.01, 0.1, 1, 10, 100, 1e3, 1e4, 6e4, 6e5, 36e5].filter(v => v >= low && v <= high)
    return all.filter((_, i) => all.length < 6 || i % 2)
  }
  return {
    height: 104,
    padding: [8, 20, 0, 0],
    cursor: { show: false },
    legend: { show: false },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - 30), last] },
      y: logarithmic
        ? { distr: 3, range: (_, low, high) => [(low ?? 1) / 4, (high ?? 100) * 4] }
        : { range: (_, __, high) => [0, Math.max(high * 1.1, 1)] },
    },
    axes: [
      { ...axis, size: 20, space: 80, grid: { show: false }, values: (_, all, __, ___, step) => all.map(t => label(t, step)) },
      { ...axis, size: 46, space: 30, grid: { stroke: colour('line'), width: 1 }, values: (_, all) => all.map(format),
        ...(logarithmic && { splits: decades, filter: (_, all) => all }) },
    ],
    series: [{}, ...lines.map(l =>
      ({ stroke: colour(l.stroke), fill: l.fill && colour(l.fill), dash: l.dash, width: 1.5, spanGaps: true, points: { size: 3, space: 12 } }))],
  }
}

/** `times` are in seconds. A line has values, and names of colours for stroke and fill. */
export function Plot(props) {
  const [element, width] = useWidth()
  const plot = useRef()
  const data = [props.times, ...props.lines.map(l => l.values)]
  useEffect(() => {
    if (!width) return
    plot.current = new uPlot({ width, ...options(element.current, props) }, data, element.current)
    return () => plot.current.destroy()
  }, [scheme.value, width])
  useEffect(() => void plot.current?.setData(data))
  return html`<div class="plot" ref=${element} aria-hidden="true" />`
}

/** Counts as at most 30 small bars, the newest at the right. */
export function Spark({ counts }) {
  const per = Math.ceil(counts.length / 30)
  const bars = Array.from({ length: Math.ceil(counts.length / per) }, (_, i) => sum(counts.slice(i * per, (i + 1) * per)))
  const top = Math.max(1, ...bars)
  const path = bars.map((n, i) => `M${90 - 3 * (bars.length - i)} 18v${(-17 * n) / top}h2V18z`).join('')
  return html`<svg class="spark" width="90" height="18" aria-hidden="true"><path d=${path} /></svg>`
}
