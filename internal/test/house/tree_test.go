package house

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/pawl-go/pawl"

// pkg is a package of the module as its sources show it.
type pkg struct {
	dir     string // relative to the module, with slashes; "" is the root
	name    string
	comment string
	imports map[string]string // import path -> a file that has it; tests left out
}

// tree reads every package of the module, without building anything.
func tree(t *testing.T) map[string]*pkg {
	t.Helper()
	pkgs := map[string]*pkg{}
	fset := token.NewFileSet()
	sources(t, func(file string, text []byte) {
		f, err := parser.ParseFile(fset, file, text, parser.ImportsOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		dir := strings.TrimPrefix(path.Dir(file), ".")
		p := pkgs[dir]
		if p == nil {
			p = &pkg{dir: dir, name: f.Name.Name, imports: map[string]string{}}
			pkgs[dir] = p
		}
		p.add(t, file, f)
	})
	if len(pkgs) < 5 {
		t.Fatalf("found %d packages: is this the module?", len(pkgs))
	}
	return pkgs
}

// sources calls visit for every Go file of the module except tests. The path is relative
// to the module.
func sources(t *testing.T, visit func(file string, text []byte)) {
	t.Helper()
	goFiles(t, func(file string, text []byte) {
		if !strings.HasSuffix(file, "_test.go") {
			visit(file, text)
		}
	})
}

// goFiles is sources with the tests.
func goFiles(t *testing.T, visit func(file string, text []byte)) {
	t.Helper()
	const root = "../../.."
	err := filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			return enter(root, file, d)
		}
		if !strings.HasSuffix(file, ".go") {
			return nil
		}
		text, err := os.ReadFile(file)
		if err == nil {
			visit(strings.TrimPrefix(filepath.ToSlash(file), root+"/"), text)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// enter skips what is not the module's: hidden directories, data of tests, and
// modules of their own.
func enter(root, dir string, d fs.DirEntry) error {
	if dir == root {
		return nil
	}
	if strings.HasPrefix(d.Name(), ".") || d.Name() == "testdata" || d.Name() == "node_modules" {
		return filepath.SkipDir
	}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		return filepath.SkipDir
	}
	return nil
}

func (p *pkg) add(t *testing.T, file string, f *ast.File) {
	t.Helper()
	if f.Doc != nil {
		p.comment += f.Doc.Text()
	}
	for _, spec := range f.Imports {
		imp, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		p.imports[imp] = file
	}
}
