//go:build packages

package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/devtools/chaos/report"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// drawn counts the marks in a frame of the map, beside the numbers of the feed.
const drawn = `(async () => {
	const [{feed}, {drawShips}, {colours}] = await Promise.all(['feed', 'map', 'base'].map(m => import('/web/' + m + '.js')))
	const g = document.querySelector('.ships').getContext('2d')
	const [paper, amber] = [colours.paper, colours.amber].map(c => (g.fillStyle = c, g.fillStyle))
	window.drawn = () => {
		const n = {outlined: 0, solid: 0, squares: 0, waiting: feed.waiting.length, actors: feed.ships.length + 16}
		g.fill = () => n[g.fillStyle === paper ? 'outlined' : 'solid']++
		g.fillRect = () => n.squares += g.fillStyle === amber
		drawShips()
		delete g.fill, delete g.fillRect
		return n
	}
})()`

// TestPage watches real processes die and return, and then doubles a container. The run waits
// in each phase while the page is checked.
func TestPage(t *testing.T) {
	p, s := browser.Open(t), testSite(t, results.Engine{Name: "hosts"})
	rig.NPM(t, consoleTools)
	plan := pagePlan(t, &s)
	url := strings.TrimSuffix(plan.Events, "/events")
	p.Do("Emulation.setEmulatedMedia", browser.Params{"features": []browser.Params{{"name": "prefers-reduced-motion", "value": "reduce"}}}, nil)
	var calm string
	result := plan.Run(t.Context(), chaos.Options{Log: io.Discard, Show: func(e chaos.Event) {
		switch e.Phase {
		case chaos.Coming:
			p.Go(url)
			p.Shows(".true b", "6,000 of 6,000")
			p.Eval(drawn, nil)
			p.Wait(`(n => n.solid === n.actors && n.solid > 40)(drawn())`)
			calm = layout(p)
		case chaos.Failed:
			p.Shows("h1", "All nodes were killed.")
			p.Shows(".pair .dead", "voyages-2 killed")
			p.Wait(`(n => n.outlined === n.actors && n.squares > 2 && n.squares === n.waiting &&
				document.querySelector('h1').textContent.includes(n.squares + ' orders wait.'))(drawn())`)
			if now := layout(p); now != calm || strings.Contains(now, "true") {
				t.Errorf("the last row has moved, or the page is too wide: %s, before %s", now, calm)
			}
		case chaos.Measured:
			p.Wait(`(n => n.solid === n.actors)(drawn())`)
			p.Shows(".waited", fmt.Sprint(e.Failure.Waited, " waited"))
			p.Shows(".crosses button", "")
			p.Press("Tab", "Tab", "Tab", "Tab", "Tab")
			p.Wait(`document.activeElement.ariaLabel.startsWith('All nodes killed')`)
			p.Click("summary", "The map as a table")
			p.Shows("td", "on depots-")
			accessible(t, p)
			reports(t, p, url, e.Failure)
			p.Go(url)
			double(t, s)
			p.Shows("h1 .bad", "Container 7 is") // a census may see the new place on record first
			p.Shows(".true .bad", "5,999 of 6,000")
		}
	}})
	if !strings.Contains(result.Error, "Container 7 is") {
		t.Errorf("the run has ended with %q", result.Error)
	}
	p.Shows("main.stale", "")
}

func pagePlan(t *testing.T, s *site) *chaos.Plan {
	plan, err := s.plan(1, "", "--rate", "4", "--day", "1h")
	if err != nil {
		t.Fatal(err)
	}
	plan.Pause, plan.Timeout, plan.Failures = time.Millisecond, 10*time.Minute, []chaos.Series{{Kind: chaos.All, Count: 1}}
	text, _ := yaml.Marshal(plan)
	plan, err = chaos.Parse(text, func(name string) (string, bool) { return map[string]string{"DIR": s.dir, "SEED": "1"}[name], true })
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// layout returns, for three windows, the place of the last row and whether the page is too wide.
func layout(p *browser.Page) (all string) {
	for _, width := range []int{500, 1280, 1440} {
		var one string
		p.Size(width, 900)
		p.Wait(fmt.Sprintf(`innerWidth === %d && [...document.querySelectorAll('.sea canvas')].every(c => c.width === c.clientWidth)`, width))
		p.Eval(`dispatchEvent(new Event('resize')), [document.querySelector('.true').offsetTop, document.body.scrollWidth > innerWidth, ' '].join()`, &one)
		all += one
	}
	return all
}

func reports(t *testing.T, p *browser.Page, url string, f *chaos.Failure) {
	p.Go(url + "/report")
	p.Shows("h1", "1 failure. All invariants held.")
	p.Shows("#all td", report.Time(f.Outage()))
	kept, err := results.Engine{Name: "hosts"}.Report(results.Kept)
	if err != nil {
		t.Fatal(err)
	}
	p.Go(url + "/report/hosts")
	p.Shows("h1", kept.Typical())
	p.Wait(fmt.Sprintf(`document.querySelector('#one .dots').getAttribute('d').match(/M/g).length === %d`, kept.Group(chaos.One).All.Count))
	accessible(t, p)
}

// double gives a depot a container that is somewhere already.
func double(t *testing.T, s site) {
	cmd := exec.CommandContext(t.Context(), s.pawl, "call", "--engine", filepath.Join(s.dir, "host1"), "Depot/Busan", "Unload", `{"sailing": {"to": "Busan"}, "empty": [7]}`)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// consoleTools is the directory in which the tests of the console install axe-core.
const consoleTools = "../../../../internal/server/httpapi/console/testdata"

func accessible(t *testing.T, p *browser.Page) {
	axe, err := os.ReadFile(consoleTools + "/node_modules/axe-core/axe.min.js")
	if err != nil {
		t.Fatal(err)
	}
	p.Eval(string(axe), nil)
	var found []string
	// The page fades if a poll times out, as it may while axe runs on a busy machine.
	p.Eval(`document.styleSheets[1].insertRule('main > * { opacity: 1 !important }'),
		axe.run({preload: false, resultTypes: ['violations']}).then(r => r.violations.map(v => v.id + ' ' + v.nodes[0].html))`, &found)
	if len(found) > 0 {
		t.Errorf("axe-core finds %q", found)
	}
}
