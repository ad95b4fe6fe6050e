package house

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// givenUp are words that had several meanings, or one that another word has: no exported
// name of the Go SDK is one of them, or is made with it.
var givenUp = regexp.MustCompile(`Kind|Runtime|Remind($|[^e])|Unremind`)

// The glossary names what the Go SDK exports, and that keeps to it.
func TestWords(t *testing.T) {
	exported := exportedNames(t)
	glossary, _, _ := strings.Cut(read(t, "docs/concepts/glossary.md"), "## Other words in commands")
	named := regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(glossary, -1)
	if len(named) < 15 {
		t.Errorf("found %d names in the glossary: has its form changed?", len(named))
	}
	for _, m := range named {
		if !slices.Contains(exported, m[1]) {
			t.Errorf("the glossary names %s, which package pawl does not export", m[1])
		}
	}
	for _, name := range exported {
		if givenUp.MatchString(name) {
			t.Errorf("package pawl exports %s: see docs/concepts/glossary.md for the word", name)
		}
	}
}

// exportedNames gives the exported functions, methods, types, values and fields of package pawl.
func exportedNames(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("../../../*.go")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BlockStmt:
				return false
			case *ast.FuncDecl:
				names = append(names, n.Name.Name)
			case *ast.ValueSpec:
				for _, id := range n.Names {
					names = append(names, id.Name)
				}
			case *ast.TypeSpec:
				names = append(names, n.Name.Name)
				return n.Name.IsExported()
			case *ast.Field:
				for _, id := range n.Names {
					names = append(names, id.Name)
				}
			}
			return true
		})
	}
	return slices.DeleteFunc(names, func(name string) bool { return !token.IsExported(name) })
}

// Each error code is explained in errors.go, where a search for its word finds it.
func TestCodesAreExplained(t *testing.T) {
	codes := regexp.MustCompile(`(Err\w+) +Code = "(\w+)"`).FindAllStringSubmatch(read(t, "pawltype/errors.go"), -1)
	if len(codes) < 20 {
		t.Fatalf("found %d codes in pawltype/errors.go: has its form changed?", len(codes))
	}
	for _, m := range codes {
		if want := "// " + m[1] + " (" + m[2] + ") means that "; !strings.Contains(read(t, "errors.go"), want) {
			t.Errorf("errors.go lacks %q", want)
		}
	}
}
