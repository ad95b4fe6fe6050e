package house

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
)

// termsOf counts the operands that && and || join in an expression.
func termsOf(n ast.Node) int {
	switch x := n.(type) {
	case *ast.ParenExpr:
		return termsOf(x.X)
	case *ast.UnaryExpr:
		return termsOf(x.X)
	case *ast.BinaryExpr:
		if x.Op == token.LAND || x.Op == token.LOR {
			return termsOf(x.X) + termsOf(x.Y)
		}
	}
	return 1
}

// longConditions has the number of conditions with more than three terms in each folder of the core, with its subfolders. No number may rise.
var longConditions = map[string]int{
	"internal/repair":    0,
	"internal/replay":    0,
	"internal/rewind":    7,
	"internal/fate":      9,
	"internal/lines":     17,
	"internal/rehearsal": 14,
	"internal/dispatch":  126,
	"engine/local":       230,
}

func TestTheConditionsOfTheCoreHaveNames(t *testing.T) {
	found := map[string][]string{}
	sources(t, func(file string, text []byte) {
		for folder := range longConditions {
			if strings.HasPrefix(file, folder+"/") {
				found[folder] = append(found[folder], longConditionsIn(t, file, text)...)
			}
		}
	})
	for folder, allowed := range longConditions {
		switch n := len(found[folder]); {
		case n > allowed:
			t.Errorf("%s has %d conditions with more than three terms, and may have %d: give a part of your condition a name. They are at %s",
				folder, n, allowed, strings.Join(found[folder], " "))
		case n < allowed:
			t.Errorf("%s has only %d conditions with more than three terms: lower its number in longConditions", folder, n)
		}
	}
}

// longConditionsIn returns their positions. A part of such a condition does not count again.
func longConditionsIn(t *testing.T, file string, text []byte) (list []string) {
	t.Helper()
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		isLong := termsOf(n) > 3
		if isLong {
			list = append(list, fmt.Sprintf("%s:%d", path.Base(file), positions.Position(n.Pos()).Line))
		}
		return !isLong
	})
	return list
}
