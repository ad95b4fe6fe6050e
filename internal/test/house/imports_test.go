package house

import (
	"slices"
	"strings"
	"testing"
)

// group is a set of folders, each with its subfolders. Its packages may import each other, the groups that it uses, and
// all that those use. If two groups have a package, the longer folder counts.
type group struct{ name, folders, uses string }

// groups uses only earlier rows, so imports run one way. docs/architecture.md draws it.
var groups = []group{
	{"sys", "internal/sys queue/disk", ""},
	{"mesh", "mesh", "sys"},
	{"queue", "queue service internal/replica", "sys"},
	{"contract", "internal/contract pawltype", "sys"},
	{"codec", "internal/codec", "contract"},
	{"rules", "internal/rules", "codec"},
	{"report", "internal/report", "rules"},
	{"spec", "internal/spec", "rules"},
	{"engine", "internal/engine engine", "report queue"},
	{"worker", "internal/worker", "report"},
	{"server", "internal/server", "engine worker"},
	{"sdk", ". database outbox", "server"},
	{"devtools", "internal/devtools pawltest", "sdk spec"},
	{"commands", "cmd", "devtools mesh"}, // they are shipped, so they link no tests, and no benchmarks for contributors
	{"checks", "internal/test internal/bench examples sdk", "commands"},
}

func TestImportsRunOneWay(t *testing.T) {
	mayImport := map[string][]string{}
	for _, g := range groups {
		mayImport[g.name] = []string{g.name}
		for used := range strings.FieldsSeq(g.uses) {
			if mayImport[used] == nil {
				t.Fatalf("the group %s uses %s, which is not an earlier row", g.name, used)
			}
			mayImport[g.name] = append(mayImport[g.name], mayImport[used]...)
		}
	}
	for _, p := range tree(t) {
		own := groupOf(p.dir)
		if own == "" {
			t.Errorf("package %s is in no group: move it into one, or add its folder to a row", p.dir)
			continue
		}
		for imported, file := range p.imports {
			dir, isOurs := strings.CutPrefix(imported, module)
			if other := groupOf(strings.TrimPrefix(dir, "/")); isOurs && !slices.Contains(mayImport[own], other) {
				t.Errorf("%s imports %s, but the group %s does not use the group %s", file, imported, own, other)
			}
		}
	}
}

// groupOf returns the name of a package's group, or "". The folder "." stands for the root package alone.
func groupOf(dir string) (name string) {
	longest := 0
	for _, g := range groups {
		for folder := range strings.FieldsSeq(g.folders) {
			if (below(dir, folder) || dir == "" && folder == ".") && len(folder) > longest {
				name, longest = g.name, len(folder)
			}
		}
	}
	return name
}
