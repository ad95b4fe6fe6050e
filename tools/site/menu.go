package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

type group struct {
	Name  string
	Pages []*page
}

// contents is the page whose sections are the groups of the menu, and whose table rows are their pages.
const contents = "docs/README.md"

var contentsRow = regexp.MustCompile(`^\| \[[^\]]+\]\(([^)]+)\)`)

func (s *site) makeMenu() error {
	text, err := fs.ReadFile(s.tree, contents)
	if err != nil {
		return err
	}
	s.menu = []group{{Name: "Overview", Pages: []*page{s.page("README.md"), s.page(contents)}}}
	var references []*page // before the pages that link to their sections
	for _, r := range s.references {
		references = append(references, s.page(r.source))
	}
	for line := range strings.Lines(string(text)) {
		if name, ok := strings.CutPrefix(line, "## "); ok {
			s.menu = append(s.menu, group{Name: strings.TrimSpace(name)})
			if name == "Reference\n" {
				s.menu[len(s.menu)-1].Pages = references
			}
		} else if m := contentsRow.FindStringSubmatch(line); m != nil {
			g := &s.menu[len(s.menu)-1]
			g.Pages = append(g.Pages, s.page(path.Join(path.Dir(contents), m[1])))
		}
	}
	return nil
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
