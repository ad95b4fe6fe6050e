package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

type group struct {
	Name  string
	Pages []*page
}

// order arranges the menu. A name stands for docs/NAME.md, and * for all guides that are not named.
var order = []struct{ group, names string }{
	{"Start", "README.md examples/README.md comparison coming-from switching"},
	{"Build", "guides/flows * guides/schedules guides/limits guides/queries guides/large-values guides/testing guides/outbox guides/tracing guides/upgrades"},
	{"Languages", "typescript python java guides/languages guides/kar guides/sidecar"},
	{"Operate", "operating operate/many-hosts operate/kubernetes operate/postgres operate/kafka operate/console operate/backup compatibility SECURITY.md operate/chaos"},
	{"Reference", "reference/cli reference/http reference/protocol performance reference/evaluation CHANGELOG.md"},
	{"Parts", "parts/queue parts/replication parts/services parts/mesh"},
	{"Contribute", "architecture docs/decisions/README.md CONTRIBUTING.md"},
}

func (s *site) makeMenu() {
	others, _ := fs.Glob(s.tree, "docs/*.md") // the pattern is valid
	for _, row := range order {
		for name := range strings.FieldsSeq(row.names) {
			others = slices.DeleteFunc(others, func(source string) bool { return source == "docs/"+name+".md" })
		}
	}
	for _, row := range order {
		g := group{Name: row.group}
		for name := range strings.FieldsSeq(strings.Replace(row.names, "*", strings.Join(others, " "), 1)) {
			if path.Ext(name) == "" {
				name = "docs/" + name + ".md"
			}
			if s.has(name) {
				g.Pages = append(g.Pages, s.page(name))
			}
		}
		s.menu = append(s.menu, g)
	}
}

// indexForModels writes llms.txt, which links to the Markdown of each guide, and all of them as one file.
func (s *site) indexForModels() {
	index := fmt.Appendf(nil, "# Pawl\n\n> %s\n", s.pages[0].summary)
	var full []byte
	for _, g := range s.menu {
		index = fmt.Appendf(index, "\n## %s\n\n", g.Name)
		for _, p := range g.Pages {
			index = fmt.Appendf(index, "- [%s](%s): %s\n", p.Title, p.Source, p.summary)
			full = fmt.Appendf(full, "<!-- %s -->\n%s\n", p.Source, s.files[p.Source])
		}
	}
	s.files["llms.txt"], s.files["llms-full.txt"] = index, full
}

// indexForSearch writes a script, since a page on the disk may not fetch JSON.
func (s *site) indexForSearch() error {
	var rows [][4]string
	for _, p := range s.pages {
		for _, x := range p.Sections {
			if p.IsText() {
				rows = append(rows, [4]string{p.URL() + "#" + x.ID, p.Title, x.Heading, x.Text})
			}
		}
	}
	b, err := json.Marshal(rows)
	s.files["assets/sections.js"] = fmt.Appendf(nil, "window.sections = %s\n", b)
	return err
}
