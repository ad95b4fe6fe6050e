package main

import (
	"cmp"
	"fmt"
	"html"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/chroma/v2"
	highlight "github.com/alecthomas/chroma/v2/formatters/html"
	"github.com/alecthomas/chroma/v2/lexers"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/util"
)

// wholeFile matches a block that begins with its name. The tests save and run such a block.
var wholeFile = regexp.MustCompile(`^// \S+\.go\n`)

// lexerOf keeps the lexers, since chroma searches long for one.
var lexerOf = map[string]chroma.Lexer{}

// blocks renders the code of a page.
type blocks struct {
	compiled corpus
	page     *page
}

// RegisterFuncs implements renderer.NodeRenderer.
func (b blocks) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(ast.KindFencedCodeBlock, func(w util.BufWriter, source []byte, n ast.Node, entering bool) (_ ast.WalkStatus, err error) {
		if entering {
			err = b.render(w, string(n.(*ast.FencedCodeBlock).Language(source)), string(n.Lines().Value(source)))
		}
		return ast.WalkContinue, err
	})
}

func (b blocks) render(w util.BufWriter, language, code string) error {
	switch language {
	case "mermaid":
		b.page.HasDiagram = true
		fmt.Fprintf(w, `<pre class="mermaid">%s</pre>`, html.EscapeString(code))
		return nil
	case "go":
		if b.page.isGenerated || wholeFile.MatchString(code) {
			break
		}
		if line := b.compiled.lacks(code); line != "" {
			b.page.sketches = append(b.page.sketches, line)
			defer fmt.Fprint(w, `<p class="sketch">A sketch: the tests do not compile it.</p>`)
		} else {
			b.page.checked++
		}
	}
	if b.page.isGenerated || slices.Contains([]string{"go", "ts", "js", "python", "java", "diff"}, language) { // not the tables of an output
		fmt.Fprint(w, `<div class="wraps">`)
		defer fmt.Fprint(w, "</div>")
	}
	if lexerOf[language] == nil {
		lexerOf[language] = chroma.Coalesce(cmp.Or(lexers.Get(cmp.Or(language, "text")), lexers.Fallback))
	}
	tokens, err := lexerOf[language].Tokenise(nil, code)
	if err != nil {
		return err
	}
	return highlight.New(highlight.WithClasses(true)).Format(w, &chroma.Style{}, tokens)
}

// corpus holds the lines of each directory of Go in the tree. The tests compile them all.
type corpus map[string][]string

func readCorpus(tree fs.FS) (corpus, error) {
	c := corpus{}
	return c, fs.WalkDir(tree, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err == nil && d.IsDir() && ignored(d.Name()):
			return fs.SkipDir
		case err != nil || path.Ext(file) != ".go":
			return err
		}
		text, err := fs.ReadFile(tree, file)
		c[path.Dir(file)] = append(c[path.Dir(file)], codeLines(string(text))...)
		return err
	})
}

var omitted = regexp.MustCompile(`(^|\s)(//|\.\.\.\s).*`)

// codeLines returns the lines without comments, indentation and ellipses.
func codeLines(code string) (lines []string) {
	for line := range strings.Lines(code) {
		if line = strings.Join(strings.Fields(omitted.ReplaceAllString(line, "")), " "); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// lacks returns "" if one package has all lines of an excerpt, and otherwise a line that is missing.
func (c corpus) lacks(excerpt string) string {
	want, most := codeLines(excerpt), 0
	for _, lines := range c {
		i := slices.IndexFunc(want, func(line string) bool { return !slices.Contains(lines, line) })
		if i < 0 {
			return ""
		}
		most = max(most, i)
	}
	return want[most]
}
