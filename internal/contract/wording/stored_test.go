package wording

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"strings"
	"testing"
)

// The golden file has no flag that rewrites it: add a line for a new text, and never change one.
func TestStoredTextsStay(t *testing.T) {
	files := token.NewFileSet()
	source, err := parser.ParseFile(files, "stored.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := new(types.Config).Check("wording", files, []*ast.File{source}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for _, name := range pkg.Scope().Names() {
		fmt.Fprintf(&got, "%s %q\n", name, constant.StringVal(pkg.Scope().Lookup(name).(*types.Const).Val()))
	}
	if want, err := os.ReadFile("testdata/stored.txt"); err != nil || got.String() != string(want) {
		t.Errorf("stored.go differs from testdata/stored.txt (%v), which can park open runs:\n%s", err, &got)
	}
}
