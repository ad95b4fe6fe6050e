package main

import (
	"bytes"
	"fmt"
	"html/template"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tables "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// scrolling lets a wide table move within the page.
var scrolling = strings.NewReplacer("<table>", `<div class="table"><table>`, "</table>", "</table></div>")

// convert fills a page from its source.
func (s *site) convert(p *page) error {
	source, err := s.markdown(p)
	if err != nil {
		return err
	}
	source = withTabs(source)
	md := goldmark.New(goldmark.WithExtensions(extension.Table),
		goldmark.WithRendererOptions(html.WithUnsafe(), renderer.WithNodeRenderers(util.Prioritized(blocks{s.compiled, p}, 0))))
	doc := md.Parser().Parse(text.NewReader(source))
	p.outline(doc, source)
	visit(doc, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Link:
			n.Destination = []byte(s.follow(p, string(n.Destination)))
		case *ast.Image:
			n.Destination = []byte(s.follow(p, string(n.Destination)))
		}
	})
	s.linkNames(p, doc, source)
	var b strings.Builder
	err = md.Renderer().Render(&b, source, doc)
	p.Body = template.HTML(scrolling.Replace(b.String()))
	return err
}

var (
	snippet  = regexp.MustCompile(`(?ms)^<!-- snippet: .*?^<!-- end of snippet -->$`)
	language = regexp.MustCompile(`<details(?: open)?><summary>(\w+)</summary>`)
)

// withTabs replaces the folds of each snippet, which are for GitHub, with a button and a block for each language.
func withTabs(source []byte) []byte {
	return snippet.ReplaceAllFunc(source, func(folds []byte) []byte {
		if !language.Match(folds) { // it has only one language
			return folds
		}
		tabs := []byte(`<div class="snippet">`)
		for _, m := range language.FindAllSubmatch(folds, -1) {
			tabs = fmt.Appendf(tabs, `<button data-language="%s">%[1]s</button>`, m[1])
		}
		blocks := bytes.ReplaceAll(language.ReplaceAll(folds, []byte(`<div data-language="$1">`)), []byte("</details>"), []byte("</div>"))
		return fmt.Appendf(tabs, "\n%s</div>", blocks)
	})
}

// linkNames links the names in the tables of an SDK's page to their sections in the generated reference.
func (s *site) linkNames(p *page, doc ast.Node, source []byte) {
	target := "docs/api/" + path.Base(p.Source)
	if path.Dir(p.Source) != "docs/reference" || s.generated(target) == nil {
		return
	}
	var spans []ast.Node
	visit(doc, func(n ast.Node) {
		if n.Kind() == ast.KindCodeSpan && n.Parent().Kind() == tables.KindTableCell {
			spans = append(spans, n)
		}
	})
	for _, span := range spans {
		name := submatch(`^(?:await |new |with |raise |throw |@)*(\w+)(?:$|[(<\[])`, plain(span, source))
		if id := s.page(target).sectionOf(name); id != "" {
			link := ast.NewLink()
			link.Destination = []byte(s.follow(p, "../api/"+path.Base(target)+"#"+id))
			span.Parent().ReplaceChild(span.Parent(), span, link)
			link.AppendChild(link, span)
		}
	}
}

// sectionOf returns the id of the section about a name, which in Java may be a static method, or "".
func (p *page) sectionOf(name string) string {
	for _, x := range p.Sections {
		if x.Heading == name || x.Heading == "Pawl."+name || x.Heading == "Workflow."+name && p.Source == "docs/api/java.md" {
			return x.ID
		}
	}
	return ""
}

var punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

// outline finds the title, the summary and the sections. Headings get the ids that GitHub gives them.
func (p *page) outline(doc ast.Node, source []byte) {
	seen := map[string]int{}
	for n := doc.FirstChild(); n != nil; n = n.NextSibling() {
		words := plain(n, source)
		if h, ok := n.(*ast.Heading); ok {
			id := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(words), ""), " ", "-")
			if seen[id]++; seen[id] > 1 {
				id = fmt.Sprint(id, "-", seen[id]-1)
			}
			h.SetAttributeString("id", id)
			p.Sections = append(p.Sections, section{ID: id, Heading: words, Level: h.Level})
			p.Title = p.Sections[0].Heading
		} else if len(p.Sections) > 0 {
			p.Sections[len(p.Sections)-1].Text += words + " "
		}
		if n.Kind() == ast.KindParagraph && p.summary == "" {
			p.summary = words
		}
	}
}

// plain returns the words of a node, without markup.
func plain(n ast.Node, source []byte) string {
	var b []byte
	visit(n, func(n ast.Node) {
		if n.Type() == ast.TypeBlock {
			b = append(b, ' ')
		}
		switch n := n.(type) {
		case *ast.FencedCodeBlock:
			b = append(b, n.Lines().Value(source)...)
		case *ast.Text:
			if b = append(b, n.Value(source)...); n.SoftLineBreak() {
				b = append(b, ' ')
			}
		}
	})
	return strings.Join(strings.Fields(string(b)), " ")
}

func visit(n ast.Node, do func(ast.Node)) {
	do(n)
	for child := n.FirstChild(); child != nil; child = child.NextSibling() {
		visit(child, do)
	}
}
