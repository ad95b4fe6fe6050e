package report

import (
	"fmt"
	"html"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// Plot is a picture in SVG. Its x is in percent and its y in pixels, so that text keeps its
// size at any width.
type Plot struct {
	title  string
	height int
	body   []byte
}

// The area inside the axes.
const left, width, top, base = 11.0, 88.0, 10.0, 210.0

// HTML returns the plot for a page that has Style.
func (p *Plot) HTML() template.HTML {
	return template.HTML(fmt.Sprintf(`<svg class="chart" width="100%%" height="%d" role="img" aria-label="%s">%s</svg>`, p.height, p.title, p.body))
}

// File returns the plot as a file of its own.
func (p *Plot) File() []byte {
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" class="chart" width="480" height="%d" viewBox="0 0 480 %[1]d"><title>%s</title>
<style>%s</style><rect class="ground" width="100%%" height="100%%"/>
%s</svg>
`, p.height, p.title, chartStyle, p.body)
}

func (p *Plot) add(format string, args ...any) { p.body = fmt.Appendf(p.body, format+"\n", args...) }

func (p *Plot) text(class string, x, y float64, text string) {
	p.add(`<text class="%s" x="%.2f%%" y="%.0f">%s</text>`, class, x, y+4, html.EscapeString(text))
}

func (p *Plot) line(class string, x1, y1, x2, y2 float64) {
	p.add(`<line class="%s" x1="%.2f%%" y1="%.0f" x2="%.2f%%" y2="%.0f"/>`, class, x1, y1, x2, y2)
}

func (p *Plot) rect(class string, x, y, w, h float64) {
	p.add(`<rect class="%s" x="%.2f%%" y="%.0f" width="%.2f%%" height="%.0f"/>`, class, x, y, w, h)
}

// path draws a path whose x runs from 0 to n between the axes.
func (p *Plot) path(class string, n int, d string) {
	p.add(`<svg x="%v%%" width="%v%%" height="%d" viewBox="0 0 %d %[3]d" preserveAspectRatio="none"><path class="%[5]s" d="%s"/></svg>`, left, width, p.height, n, class, d)
}

func (p *Plot) level(y float64, ms int) {
	p.line("grid", left, y, left+width, y)
	p.text("end", left-1, y, Time(ms))
}

// axis returns a round step, and a multiple of it that is not below most.
func axis(most int) (step, end int) {
	for unit := 1; ; unit *= 10 {
		for _, step := range []int{unit, 2 * unit, 5 * unit} {
			if most/step < 7 {
				return step, (most/step + 1) * step
			}
		}
	}
}

// PhasePlot has a column for each outage, from the shortest to the longest. Outages that are far
// longer than nine tenths of all end at the top of the axis.
func (g Group) PhasePlot() *Plot {
	p := &Plot{title: "Each outage by phase, shortest to longest", height: 254}
	sorted := slices.SortedStableFunc(slices.Values(g.failures), func(a, b chaos.Failure) int { return a.Outage() - b.Outage() })
	step, end := axis(min(g.All.Outage.Max, 3*sorted[len(sorted)*9/10].Outage()/2))
	y := func(ms int) float64 { return base - (base-top)*float64(min(ms, end))/float64(end) }
	for ms := 0; ms <= end; ms += step {
		p.level(y(ms), ms)
	}
	for i, phase := range []string{"recovery", "agreement", "detection"} { // each covers the foot of the one before
		var d strings.Builder
		for _, f := range sorted {
			fmt.Fprintf(&d, "V%.0fh1", y([]int{f.Outage(), f.Detection + f.Agreement, f.Detection}[i]))
		}
		p.path(phase, len(sorted), fmt.Sprintf("M0 %v%sV%[1]vz", base, &d))
		x := left + 22*float64(2-i)
		p.rect(phase, x, base+29, 1.8, 10)
		p.text("", x+3, base+34, phase)
	}
	p.text("", left, base+13, "shortest "+Time(g.All.Outage.Min))
	p.text("middle", left+width/2, base+13, "median "+Time(g.All.Outage.Median))
	p.text("end", left+width, base+13, "longest "+Time(g.All.Outage.Max))
	return p
}

// LatencyPlot has a dot for the highest latency around each failure, on a logarithmic axis. If
// the application reports no latencies, it shows the wait of the probe works.
func (r *Report) LatencyPlot(g Group) *Plot {
	p := &Plot{title: "Highest latency around each failure", height: 254}
	own, of := g.All.Highest, func(f chaos.Failure) int { return f.Highest }
	if own.Max == 0 {
		own, of = g.All.Outage, chaos.Failure.Outage
		p.text("", left, base+34, "of the probe works; the application reports no latencies")
	}
	var other Spread
	if r.Beside != nil && g.Kind == chaos.One {
		other = r.Beside.Highest
	}
	log := func(ms int) float64 { return math.Log10(float64(max(1, ms))) }
	low, high := math.Floor(log(own.Min)), math.Floor(log(max(own.Max, other.Max)))+1
	y := func(ms int) float64 { return base - (base-top)*(log(ms)-low)/(high-low) }
	if other.Max > 0 {
		p.rect("band", left, y(other.Max), width, y(other.Min)-y(other.Max))
		p.line("other", left, y(other.Median), left+width, y(other.Median))
		p.text("strong", left+1, y(other.Median)+11, fmt.Sprintf("%s: median %s, from %s", r.Beside.Name, Time(other.Median), other.Range()))
	}
	for e := int(low); e <= int(high); e++ {
		p.level(y(int(math.Pow10(e))), int(math.Pow10(e)))
	}
	var d strings.Builder
	for i, f := range g.failures {
		fmt.Fprintf(&d, "M%d %.0fh0", i+1, y(of(f)))
	}
	p.path("dots", len(g.failures)+1, d.String())
	p.line("median", left, y(own.Median), left+width, y(own.Median))
	p.text("", left, base+13, "failure 1")
	p.text("middle strong", left+width/2, base+13, "median "+Time(own.Median))
	p.text("end", left+width, base+13, Number(g.All.Count))
	return p
}

// ScalePlot shows the typical outages of one node and that of the reference, which must be set.
func (r *Report) ScalePlot() *Plot {
	type bar struct {
		name      string
		detection int
		outage    Spread
	}
	g, bars := r.Group(chaos.One), []bar{{r.Beside.Name, r.Beside.Detection, r.Beside.Outage}}
	for i, t := range []Times{g.Leader, g.Others} {
		if t.Count > 0 {
			bars = append(bars, bar{[]string{"Pawl, the node of the leader", "Pawl, another node"}[i], t.Detection.Median, t.Outage})
		}
	}
	bottom := 50 * float64(len(bars))
	p := &Plot{title: "A typical outage, on one scale", height: int(bottom) + 24}
	step, end := axis(max(r.Beside.Outage.Max, g.All.Outage.Max))
	x := func(ms int) float64 { return 100 * float64(ms) / float64(end) }
	for ms := step; ms < end; ms += step {
		p.line("grid", x(ms), 20, x(ms), bottom+4)
		p.text("middle", x(ms), bottom+14, Time(ms))
	}
	for i, b := range bars {
		y := 50 * float64(i)
		p.text("strong", 0, y+11, fmt.Sprintf("%s: %s, from %s", b.name, Time(b.outage.Median), b.outage.Range()))
		p.rect("recovery", 0, y+22, x(b.outage.Median), 18)
		p.rect("detection", 0, y+22, x(b.detection), 18)
		p.line("range", x(b.outage.Min), y+44, x(b.outage.Max), y+44)
	}
	p.text("strong", 1, 31, "detection")
	p.text("ground", x(r.Beside.Detection)+1, 31, "agreement, recovery")
	return p
}
