package api

import (
	"flag"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

var golden = flag.String("golden", "", "add the names of this release, such as v0.1.0, to the lists")

const module = "github.com/pawl-go/pawl"

// forUsers are the packages that applications are meant to import. docs/compatibility.md names them too.
var forUsers = []string{
	"", "pawltest", "pawltype", "database", "outbox", "engine/kafka", "engine/postgres", "service",
	"queue", "queue/disk", "queue/memfs", "queue/replica", "queue/replica/config", "queue/replica/gauges",
	"mesh", "mesh/gauges", "mesh/gossip", "mesh/meshtest",
}

// isImportable reports whether another module can import a package. The examples are programs to read, and promise nothing.
func isImportable(dir, name string) bool {
	parts := strings.Split(dir, "/")
	return name != "main" && !slices.Contains(parts, "internal") && parts[0] != "examples"
}

func TestNamesInGo(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command, whose inputs the cache of test results does not see")
	}
	t.Parallel()
	exports := map[string]string{}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-f", "{{if .GoFiles}}{{.ImportPath}}\t{{.Name}}\t{{.Export}}{{end}}", "./...")
	list.Dir, list.Stderr = "../../..", t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	var public []string
	for line := range strings.Lines(string(out)) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		dir := strings.TrimPrefix(strings.TrimPrefix(f[0], module), "/")
		if isImportable(dir, f[1]) && !slices.Contains(forUsers, dir) {
			t.Errorf("package %s can be imported: move it below a folder internal, or add it to forUsers if it is meant for applications", dir)
		}
		if exports[f[0]] = f[2]; !slices.Contains(forUsers, dir) {
			continue
		}
		pkg, err := compiled.Import(f[0])
		if err != nil {
			t.Fatal(err)
		}
		public = append(public, describe(path.Join("pawl", dir), pkg)...)
	}
	rig.Keeps(t, "go.txt", public, *golden != "")
}

// describe returns a line for each exported name, field and method of a package.
func describe(label string, pkg *types.Package) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, label+" "+fmt.Sprintf(format, args...)) }
	for _, name := range pkg.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		switch o := pkg.Scope().Lookup(name).(type) {
		case *types.Const:
			add("const %s %s", name, spell(o.Type()))
		case *types.Var:
			add("var %s %s", name, spell(o.Type()))
		case *types.Func:
			add("func %s%s", name, signature(o.Signature()))
		case *types.TypeName:
			add("type %s", name)
			for _, member := range members(o.Type()) {
				add("type %s %s", name, member)
			}
		}
	}
	return lines
}

// members returns the exported fields and methods of a type, promoted ones too.
func members(typ types.Type) (lines []string) {
	var fields func(types.Type)
	fields = func(typ types.Type) {
		s, ok := typ.Underlying().(*types.Struct)
		if !ok {
			return
		}
		for f := range s.Fields() {
			if f.Exported() {
				lines = append(lines, "field "+f.Name()+" "+spell(f.Type()))
			}
			if f.Embedded() {
				fields(f.Type())
			}
		}
	}
	fields(typ)
	if !types.IsInterface(typ) {
		typ = types.NewPointer(typ)
	}
	for m := range types.NewMethodSet(typ).Methods() {
		if m.Obj().Exported() {
			lines = append(lines, "method "+m.Obj().Name()+signature(m.Type().(*types.Signature)))
		}
	}
	return lines
}

// signature spells a function's type without the names of its parameters.
func signature(s *types.Signature) string {
	var generics []string
	for p := range s.TypeParams().TypeParams() {
		generics = append(generics, p.Obj().Name()+" "+spell(p.Constraint()))
	}
	tuple := func(t *types.Tuple, variadic bool) string {
		var parts []string
		for v := range t.Variables() {
			parts = append(parts, spell(v.Type()))
		}
		if variadic {
			parts[len(parts)-1] = "..." + strings.TrimPrefix(parts[len(parts)-1], "[]")
		}
		return "(" + strings.Join(parts, ", ") + ")"
	}
	text := tuple(s.Params(), s.Variadic())
	if generics != nil {
		text = "[" + strings.Join(generics, ", ") + "]" + text
	}
	if s.Results().Len() > 0 {
		text += " " + tuple(s.Results(), false)
	}
	return text
}

// spell names a type by the last part of its package's path, so that moving an internal package changes no line.
func spell(typ types.Type) string {
	if s, ok := typ.(*types.Signature); ok {
		return "func" + signature(s)
	}
	return types.TypeString(typ, (*types.Package).Name)
}
