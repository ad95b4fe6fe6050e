package sdk

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers are the folders of a package, from the bottom. The entry points, beside the folders, are above all.
var layers = []string{"wire", "values", "running", "calls", "app", "agents", "django", "."}

// A language tells where the sources of a package are, and which files one of them imports.
type language struct {
	dir, extension string
	entries        []string
	imports        func(file, text string) []string
}

var (
	pythonImport = regexp.MustCompile(`(?m)^\s*(?:from (\.+|pawl\b\.?)([\w.]*) import (\([^)]*\)|.*)|import pawl\b\.?([\w.]*))`)
	scriptImport = regexp.MustCompile(`(?:from|import) ?\(?['"](\.[^'"]*)\.js['"]`)
)

// pythonImports returns the modules that a file imports, also for types only or inside a function. Since a name in
// an import may be a module, the result also has paths that are no files.
func pythonImports(file, text string) (files []string) {
	for _, m := range pythonImport.FindAllStringSubmatch(text, -1) {
		module := strings.ReplaceAll(m[2]+m[4], ".", "/")
		if strings.HasPrefix(m[1], ".") {
			module = path.Join(file, strings.Repeat("../", len(m[1])), module)
		}
		if module = path.Clean(module); module == "." {
			files = append(files, "__init__.py")
		}
		files = append(files, module+".py")
		for _, name := range regexp.MustCompile(`\w+`).FindAllString(m[3], -1) {
			files = append(files, path.Join(module, name)+".py")
		}
	}
	return files
}

func scriptImports(file, text string) (files []string) {
	for _, m := range scriptImport.FindAllStringSubmatch(text, -1) {
		files = append(files, path.Join(path.Dir(file), m[1])+".ts")
	}
	return files
}

func layerOf(file string) int {
	top, _, _ := strings.Cut(path.Dir(file), "/")
	return slices.Index(layers, strings.TrimPrefix(top, "_"))
}

// graph returns the imports of each source file.
func (l language) graph(t *testing.T) map[string][]string {
	tree, graph := os.DirFS(l.dir), map[string][]string{}
	err := fs.WalkDir(tree, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != l.extension {
			return err
		}
		text, err := fs.ReadFile(tree, file)
		graph[file] = l.imports(file, string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for file, imports := range graph {
		graph[file] = slices.DeleteFunc(imports, func(other string) bool { _, exists := graph[other]; return !exists })
	}
	return graph
}

func TestLayers(t *testing.T) {
	t.Parallel()
	for _, l := range []language{
		{"python/pawl", ".py", []string{"__init__.py", "__main__.py", "pytest_plugin.py", "testing.py"}, pythonImports},
		{"typescript/src", ".ts", []string{"index.ts", "cli.ts", "next.ts", "node-test.ts", "testing.ts", "vercel-ai.ts", "vitest.ts"}, scriptImports},
	} {
		graph, acyclic := l.graph(t), map[string]bool{}
		if len(graph[l.entries[0]]) == 0 {
			t.Errorf("%s: no import of %s was found", l.dir, l.entries[0])
		}
		var visit func(trail []string, file string)
		visit = func(trail []string, file string) {
			if i := slices.Index(trail, file); i >= 0 {
				t.Fatalf("%s: these files import each other: %v", l.dir, trail[i:])
			}
			if !acyclic[file] {
				for _, other := range graph[file] {
					visit(append(trail, file), other)
				}
				acyclic[file] = true
			}
		}
		for file, imports := range graph {
			if layerOf(file) < 0 || path.Dir(file) == "." && !slices.Contains(l.entries, file) {
				t.Errorf("%s/%s belongs to no layer: move it into one of %v", l.dir, file, layers[:len(layers)-1])
			}
			for _, other := range imports {
				if layerOf(other) > layerOf(file) {
					t.Errorf("%s/%s imports %s, of a higher layer", l.dir, file, other)
				}
			}
			visit(nil, file)
		}
	}
}
