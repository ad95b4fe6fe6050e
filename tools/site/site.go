package main

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"slices"
	"strings"
)

var (
	//go:embed assets
	assets embed.FS
	layout = template.Must(template.ParseFS(assets, "assets/page.html"))
)

const (
	console    = "internal/server/httpapi/console/web/"
	mermaid    = "tools/site/node_modules/@mermaid-js/tiny/"
	miniSearch = "tools/site/node_modules/minisearch/"
)

// borrowed are the assets that come from the console and from npm, by their names in the site.
var borrowed = map[string]string{
	"icon.svg":                               console + "icon.svg",
	"inter-latin-wght-normal.woff2":          console + "lib/inter-latin-wght-normal.woff2",
	"jetbrains-mono-latin-wght-normal.woff2": console + "lib/jetbrains-mono-latin-wght-normal.woff2",
	"LICENSES.txt":                           console + "lib/LICENSES.txt",
	"mermaid.js":                             mermaid + "dist/mermaid.tiny.js",
	"mermaid-LICENSE.txt":                    mermaid + "LICENSE",
	"mermaid-NOTICES.txt":                    mermaid + "THIRD_PARTY_NOTICES",
	"minisearch.js":                          miniSearch + "dist/umd/index.js",
	"minisearch-LICENSE.txt":                 miniSearch + "LICENSE.txt",
}

type site struct {
	tree       fs.FS
	compiled   corpus
	references []reference
	menu       []group
	pages      []*page
	files      map[string][]byte // the result
}

// page shows a file or a directory of the tree.
type page struct {
	Source, Title string
	Body          template.HTML
	Sections      []section

	HasDiagram bool

	isGenerated bool
	summary     string
	purpose     string   // its description in the contents
	links       []string // SOURCE#SECTION
	checked     int      // blocks of Go that are compiled
	sketches    []string // of each other block, a line that is not
}

// section is a heading and the plain text up to the next one.
type section struct {
	ID, Heading, Text string
	Level             int
}

// URL returns the address of the page within the site.
func (p *page) URL() string {
	if dir, file := path.Split(p.Source); file == "README.md" {
		return dir + "index.html"
	}
	return strings.TrimSuffix(p.Source, ".md") + ".html"
}

// Root returns the way from the page to the top of the site.
func (p *page) Root() string { return strings.Repeat("../", strings.Count(p.Source, "/")) }

// IsText reports whether the page is written in Markdown.
func (p *page) IsText() bool { return path.Ext(p.Source) == ".md" }

func build(tree fs.FS, references ...reference) (s *site, err error) {
	s = &site{tree: tree, references: references, files: map[string][]byte{}}
	if s.compiled, err = readCorpus(tree); err != nil {
		return nil, err
	}
	if err := s.makeMenu(); err != nil {
		return nil, err
	}
	for i := 0; i < len(s.pages); i++ { // links add pages
		if err := s.convert(s.pages[i]); err != nil {
			return nil, fmt.Errorf("convert %s: %w", s.pages[i].Source, err)
		}
	}
	for _, p := range s.pages {
		var b bytes.Buffer
		if err := layout.Execute(&b, map[string]any{"Page": p, "Root": p.Root(), "Menu": s.menu}); err != nil {
			return nil, err
		}
		s.files[p.URL()] = b.Bytes()
	}
	for _, name := range []string{"assets/site.css", "assets/search.js", "assets/ranking.js", "assets/language.js", "assets/diagrams.js"} {
		s.files[name], _ = assets.ReadFile(name) // they are embedded
	}
	for name, source := range borrowed {
		if s.files["assets/"+name], err = fs.ReadFile(tree, source); err != nil {
			return nil, err
		}
	}
	s.indexForModels()
	return s, s.indexForSearch()
}

func (s *site) has(source string) bool {
	_, err := fs.Stat(s.tree, source)
	return err == nil || s.generated(source) != nil
}

// generated returns the Markdown of a reference, or nil.
func (s *site) generated(source string) []byte {
	if i := slices.IndexFunc(s.references, func(r reference) bool { return r.source == source }); i >= 0 {
		return s.references[i].markdown
	}
	return nil
}

// page returns the page of a source, and adds it if it is new.
func (s *site) page(source string) *page {
	if readme := path.Join(source, "README.md"); s.has(readme) {
		source = readme
	}
	if i := slices.IndexFunc(s.pages, func(p *page) bool { return p.Source == source }); i >= 0 {
		return s.pages[i]
	}
	p := &page{Source: source, Title: source}
	s.pages = append(s.pages, p)
	return p
}

// follow returns the address in the site for a link of a page, and adds its target.
func (s *site) follow(from *page, link string) string {
	if strings.Contains(link, ":") {
		return link
	}
	file, id, _ := strings.Cut(link, "#")
	source := from.Source
	if file != "" {
		source = path.Join(path.Dir(source), file)
	}
	from.links = append(from.links, source+"#"+id)
	switch {
	case !s.has(source):
		return link
	case slices.Contains([]string{".png", ".svg", ".jpg", ".csv", ".gz", ".zip"}, path.Ext(source)):
		s.files[source], _ = fs.ReadFile(s.tree, source) // it exists
		return link
	}
	return from.Root() + s.page(source).URL() + link[len(file):]
}

func (s *site) brokenLinks(p *page) (broken []string) {
	for _, link := range p.links {
		source, id, _ := strings.Cut(link, "#")
		if !s.has(source) || id != "" && !slices.ContainsFunc(s.page(source).Sections, func(x section) bool { return x.ID == id }) {
			broken = append(broken, link)
		}
	}
	return broken
}

// markdown returns the text of a page. A source file is one block of code, and a directory a list.
func (s *site) markdown(p *page) ([]byte, error) {
	if text := s.generated(p.Source); text != nil {
		s.files[p.Source], p.isGenerated = text, true
		return text, nil
	}
	if entries, err := fs.ReadDir(s.tree, p.Source); err == nil {
		list := fmt.Appendf(nil, "# `%s`\n\n", p.Source)
		for _, e := range entries {
			if !ignored(e.Name()) {
				list = fmt.Appendf(list, "- [`%s`](%s/%[1]s)\n", e.Name(), path.Base(p.Source))
			}
		}
		return list, nil
	}
	text, err := fs.ReadFile(s.tree, p.Source)
	if !p.IsText() {
		language := path.Base(p.Source) // chroma also knows the names of files
		if extension := path.Ext(language); extension != "" {
			language = "file" + extension
		}
		return fmt.Appendf(nil, "# `%s`\n\n~~~~~~~~%s\n%s\n~~~~~~~~\n", p.Source, language, bytes.TrimSpace(text)), err
	}
	s.files[p.Source] = text
	return text, err
}

// ignored reports whether a name is that of a hidden, fetched or built file.
func ignored(name string) bool {
	return len(name) > 1 && name[0] == '.' || slices.Contains([]string{"node_modules", "__pycache__", "bin", "data", "dist", "target"}, name)
}
