package house

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	pageForContributors = regexp.MustCompile(`^(CONTRIBUTING|SECURITY|docs/(architecture|internals/.*|decisions/.*))\.md$`)
	qualifiedName       = regexp.MustCompile("(?:^|[\\s(\\[`*])(([a-z][a-z0-9]{2,})\\.[A-Z]\\w*)")
	sourcePath          = regexp.MustCompile("(?:^|[\\s(`])(?:\\./)?([a-z][\\w/-]*\\.go(?:\\.dev)?|(?:internal|engine|cmd|sdk|spec|bench|examples|tools|test|queue|mesh|deploy)(?:/[\\w-]+)+)\\b")
)

// The files, folders and qualified Go names that comments and the pages for contributors mention exist.
func TestMentionsExist(t *testing.T) {
	texts, names := commentsAndNames(t)
	for _, page := range filesEndingIn(t, ".md") {
		if pageForContributors.MatchString(page) {
			texts[page] = prose(t, page)
		}
	}
	paths := pathEndings(t)
	paths["pkg.go.dev"], paths["sdk/typescript/dist"] = true, true // a site, and a folder that the build writes
	checked := map[string]bool{"runtime": true}                    // easily written for the dispatcher
	for _, p := range tree(t) {
		checked[p.name] = true
	}
	for file, text := range texts {
		for _, m := range qualifiedName.FindAllStringSubmatch(text, -1) {
			// Any other qualifier that the code knows is a variable, a type or a package of another module.
			if name, qualifier := m[1], m[2]; !names[name] && (checked[qualifier] || !names[qualifier]) {
				t.Errorf("%s mentions %s, which no code declares or uses", file, name)
			}
		}
		for _, m := range sourcePath.FindAllStringSubmatch(text, -1) {
			if !paths[m[1]] {
				t.Errorf("%s mentions %s, which is no file or folder", file, m[1])
			}
		}
	}
}

// commentsAndNames returns the comments of each Go file without their indented blocks, and the names of the code: each
// selector with its qualifier, and each other identifier, alone and behind the name of its package.
func commentsAndNames(t *testing.T) (comments map[string]string, names map[string]bool) {
	comments, names = map[string]string{}, map[string]bool{}
	indented := regexp.MustCompile(`(?m)^\t.*$`)
	goFiles(t, func(file string, text []byte) {
		f, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, comment := range f.Comments {
			comments[file] += indented.ReplaceAllString(comment.Text(), "")
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok {
					names[x.Name], names[x.Name+"."+n.Sel.Name] = true, true
					return false
				}
			case *ast.Ident:
				names[n.Name], names[f.Name.Name+"."+n.Name] = true, true
			}
			return true
		})
	})
	return comments, names
}

// pathEndings returns each file and folder, also without its extension and without any number of its leading folders.
func pathEndings(t *testing.T) map[string]bool {
	endings := map[string]bool{}
	for _, file := range filesEndingIn(t, "") {
		for more := true; more; _, file, more = strings.Cut(file, "/") {
			endings[file], endings[strings.TrimSuffix(file, path.Ext(file))] = true, true
		}
	}
	return endings
}
