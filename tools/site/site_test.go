//go:build packages

package main

import (
	"context"
	"flag"
	"fmt"
	"html"
	"net/url"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/pawl-go/pawl/internal/test/kit/browser"
)

var (
	pictures = flag.String("pictures", "", "write screenshots into this directory")
	built    = sync.OnceValues(func() (*site, error) { return buildCheckout(context.Background(), "../..") })
)

func ours(t *testing.T) *site {
	s, err := built()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestLinksSurvive requires that each link works in the tree and in the site.
func TestLinksSurvive(t *testing.T) {
	s, link := ours(t), regexp.MustCompile(`(?:href|src)="([^"#:]+)[#"]`)
	for _, p := range s.pages {
		if broken := s.brokenLinks(p); broken != nil {
			t.Errorf("%s: broken in the tree: %v", p.Source, broken)
			continue
		}
		for _, m := range link.FindAllSubmatch(s.files[p.URL()], -1) {
			to, _ := url.PathUnescape(html.UnescapeString(string(m[1])))
			if s.files[path.Join(path.Dir(p.URL()), to)] == nil {
				t.Errorf("%s links to %s, which is missing", p.URL(), to)
			}
		}
	}
}

func TestNewGuide(t *testing.T) {
	tree := fstest.MapFS{
		"README.md":      {Data: []byte("# Pawl\n")},
		"docs/README.md": {Data: []byte("# Manual\n\n## Guides\n\n| page |\n| --- |\n| [New](new.md) |\n")},
		"a.go":           {Data: []byte("\tknown() // with a comment\n")},
		"docs/new.md":    {Data: []byte("# Zebras\n\nSee [this](#zebras), [that](#lions).\n```go\nknown()\n```\n```go\nknown()\ngone()\n```\n```unheard\n<x>\n```\n")},
	}
	for _, source := range borrowed {
		tree[source] = &fstest.MapFile{}
	}
	s, err := build(tree)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"index.html", "docs/new.html", "llms.txt", "llms-full.txt", "assets/sections.js"} {
		if !strings.Contains(string(s.files[file]), "Zebras") {
			t.Errorf("%s lacks the guide", file)
		}
	}
	p := s.page("docs/new.md")
	if broken := s.brokenLinks(p); !slices.Equal(broken, []string{"docs/new.md#lions"}) || !slices.Equal(p.sketches, []string{"gone()"}) {
		t.Errorf("broken links %v, sketches %v", broken, p.sketches)
	}
}

// compiledBlocks counts the blocks of Go that must stay compiled. A new block is marked as a
// sketch until a package or testdata has its lines. Package sdk runs the programs in other languages.
var compiledBlocks = map[string]int{
	"README.md": 2, "docs/operate/many-hosts.md": 1, "docs/guides/outbox.md": 2, "docs/parts/queue.md": 2, "docs/parts/replication.md": 1,
	"docs/parts/services.md": 5, "docs/guides/tracing.md": 3, "docs/guides/going-back.md": 1,
}

func TestCodeIsCompiled(t *testing.T) {
	s := ours(t) // in the root of the checkout from here on
	for file, module := range map[string]string{"guides.go": ".", "tracing.go": "otelpawl"} {
		file, _ = filepath.Abs("tools/site/testdata/" + file)
		if out, err := exec.CommandContext(t.Context(), "go", "-C", module, "build", file).CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	}
	for _, p := range s.pages {
		if p.checked < compiledBlocks[p.Source] {
			t.Errorf("%s differs from the code that it shows: no package has %q", p.Source, p.sketches)
		} else if p.sketches != nil {
			t.Logf("%s: not compiled: %q", p.Source, p.sketches)
		}
	}
}

// The references are read from the sources by their indentation, so a change of form could empty them.
func TestReferences(t *testing.T) {
	s := ours(t)
	for file, names := range map[string][]string{
		"go":         {"ActOn", "Workflow.Start", "pawltest.Explore", "outbox.Tell"},
		"typescript": {"actOn", "Workflow.ref", "WorkflowOptions.keep", "explore"},
		"python":     {"act_on", "Workflow.ref", "Failure", "explore"},
		"java":       {"Pawl.actOn", "Workflow.sleep", "Retried.value", "Exploration"},
		"commands":   {"pawl serve", "pawl runs resume"},
	} {
		sections := s.page("docs/api/" + file + ".md").Sections
		for _, name := range names {
			if !slices.ContainsFunc(sections, func(x section) bool { return x.Heading == name && strings.Count(x.Text, " ") > 10 }) {
				t.Errorf("the reference of %s does not explain %s", file, name)
			}
		}
	}
	for _, file := range []string{"typescript", "python", "java"} {
		if n := strings.Count(string(s.page("docs/reference/"+file+".md").Body), "docs/api/"+file+".html#"); n < 40 {
			t.Errorf("the page of %s has %d links to its names", file, n)
		}
	}
}

func TestInBrowser(t *testing.T) {
	dir := t.TempDir()
	if err := ours(t).write(dir); err != nil {
		t.Fatal(err)
	}
	p := browser.Open(t)
	picture := func(name ...any) {
		if *pictures != "" {
			p.Screenshot(filepath.Join(*pictures, fmt.Sprint(name...)+".png"))
		}
	}
	for _, page := range []string{"docs/operating", "docs/comparison", "examples/orders/order.go", "index"} {
		p.Go("file://" + dir + "/" + page + ".html")
		for _, width := range []int{1440, 390} {
			p.Size(width, 900)
			for scheme, paper := range map[string]string{"light": "rgb(253, 253, 252)", "dark": "rgb(18, 20, 22)"} {
				p.Scheme(scheme)
				p.Wait(`(e => e.scrollWidth <= e.clientWidth && getComputedStyle(e).backgroundColor === "` + paper + `")(document.documentElement)`)
				picture(path.Base(page), "-", width, "-", scheme)
			}
		}
	}
	p.Click("header button", "Menu")
	picture("menu")
	p.Click("#menu a", "Security")
	p.Wait(`document.title.startsWith("Security") && document.readyState === "complete"`)
	p.Size(1440, 900)
	p.Fill("input", "<img> nowhere")
	p.Shows("output", "No section")
	p.Fill("input", "stuck full")
	p.Shows("output a", "Operating Pawl")
	picture("search")
	p.Press("ArrowDown", "Enter")
	p.Shows("h2:target", "Slow, stuck")
	picture("found")

	p.Go("file://" + dir + "/docs/guides/flows.html")
	p.Click(".snippet button", "Python")
	p.Go("file://" + dir + "/docs/guides/limits.html")
	p.Wait(`(text => text.includes("at_once=10") && !text.includes("atOnce"))(document.querySelector("main").innerText)`)
	p.Click(".snippet button", "Go")
	p.Go("file://" + dir + "/docs/guides/orms.html") // it has no Go
	p.Wait(`(text => text.includes("database(orm)") && !text.includes("with_for_update"))(document.querySelector("main").innerText)`)
	p.Go("file://" + dir + "/docs/guides/django.html")
	p.Shows("main", "INSTALLED_APPS")
	for _, page := range ours(t).pages {
		if page.HasDiagram {
			p.Go("file://" + dir + "/" + page.URL())
			p.Wait(`[...document.querySelectorAll("pre.mermaid")].every(e => e.querySelector("svg"))`)
		}
	}
}
