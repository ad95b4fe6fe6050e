package main

import (
	"go/ast"
	"go/doc"
	"go/doc/comment"
	"go/parser"
	"go/printer"
	"go/token"
	"io/fs"
	"path"
	"strings"
)

// goNames returns the names of the packages that applications import.
func goNames(tree fs.FS) (all []entry, _ error) {
	for _, dir := range []string{".", "pawltype", "pawltest", "database", "outbox"} {
		p, err := readPackage(tree, dir)
		if err != nil {
			return nil, err
		}
		all = append(append(all, entry{name: "package " + p.Name, comment: p.markdown(p.Doc)}), p.entries()...)
	}
	return all, nil
}

type goPackage struct {
	*doc.Package
	fset   *token.FileSet
	prefix string // of its names on the page
}

func readPackage(tree fs.FS, dir string) (p goPackage, err error) {
	p.fset, p.prefix = token.NewFileSet(), strings.TrimPrefix(dir+".", "..")
	names, _ := fs.Glob(tree, path.Join(dir, "*.go")) // the pattern is valid
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return p, err
		}
		file, err := parser.ParseFile(p.fset, name, text, parser.ParseComments)
		if err != nil {
			return p, err
		}
		files = append(files, file)
	}
	p.Package, err = doc.NewFromFiles(p.fset, files, path.Join("github.com/pawl-go/pawl", dir))
	return p, err
}

func (p goPackage) entries() []entry {
	all := append(p.values(p.Consts, p.Vars), p.functions(p.prefix, p.Funcs)...)
	for _, t := range p.Types {
		all = append(all, entry{p.prefix + t.Name, p.code(t.Decl), p.markdown(t.Doc), p.functions("", t.Methods)})
		all = append(append(all, p.values(t.Consts, t.Vars)...), p.functions(p.prefix, t.Funcs)...)
	}
	return byName(all)
}

func (p goPackage) values(consts, vars []*doc.Value) (all []entry) {
	for _, v := range append(consts, vars...) {
		all = append(all, entry{name: p.prefix + v.Names[0], signature: p.code(v.Decl), comment: p.markdown(v.Doc)})
	}
	return all
}

func (p goPackage) functions(prefix string, functions []*doc.Func) (all []entry) {
	for _, f := range functions {
		all = append(all, entry{name: prefix + f.Name, signature: p.code(f.Decl), comment: p.markdown(f.Doc)})
	}
	return all
}

func (p goPackage) code(n ast.Node) string {
	var b strings.Builder
	_ = (&printer.Config{Mode: printer.UseSpaces | printer.TabIndent, Tabwidth: 8}).Fprint(&b, p.fset, n) // a builder does not fail
	return b.String()
}

func (p goPackage) markdown(text string) string {
	out := comment.Printer{HeadingLevel: 4, HeadingID: func(*comment.Heading) string { return "" }, DocLinkURL: func(*comment.DocLink) string { return "" }}
	return string(out.Markdown(p.Parser().Parse(text)))
}
