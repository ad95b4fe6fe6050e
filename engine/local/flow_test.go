package local

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The files flow*.go are the core: they do not name the shell, and no other file has a method of the flow.
func TestCoreAndShellAreInDifferentFiles(t *testing.T) {
	t.Parallel()
	names, _ := filepath.Glob("*.go")
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil || strings.HasSuffix(name, "_test.go") {
			continue
		}
		for _, d := range file.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			core, operands := strings.HasPrefix(name, "flow"), fn.Type.Params.List
			if fn.Recv != nil {
				operands = slices.Concat(fn.Recv.List, operands)
				if !core && slices.Contains([]string{"*flow", "*pending"}, types.ExprString(fn.Recv.List[0].Type)) {
					t.Errorf("%s has the method %s of the core: move it to a file flow_*.go", name, fn.Name)
				}
			}
			for _, x := range operands {
				if core && slices.Contains([]string{"*Engine", "*session", "operator"}, types.ExprString(x.Type)) {
					t.Errorf("%s has the function %s of the shell: move it to a file engine_*.go or session_*.go", name, fn.Name)
				}
			}
		}
	}
}
