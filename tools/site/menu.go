package main

import (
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

var contentsRow = regexp.MustCompile(`^\| \[[^\]]+\]\(([^)]+)\)(.*)`)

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
			p := s.page(path.Join(path.Dir(contents), m[1]))
			p.purpose = strings.Trim(m[2], "| ")
			g.Pages = append(g.Pages, p)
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
