package house

import (
	"go/ast"
	"go/parser"
	"go/token"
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

func TestTheConditionsOfRepairsHaveNames(t *testing.T) {
	sources(t, func(file string, text []byte) {
		if !strings.HasPrefix(file, "internal/repair/") {
			return
		}
		positions := token.NewFileSet()
		tree, err := parser.ParseFile(positions, file, text, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(tree) {
			if terms := termsOf(n); terms > 3 {
				t.Errorf("%v: the condition has %d terms: give a part of it a name", positions.Position(n.Pos()), terms)
			}
		}
	})
}
