package house

import (
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

// sdkModules are the modules of others that the SDK may import, through any of our packages.
// Every application downloads and links them, with their own dependencies.
var sdkModules = []string{
	"github.com/RaduBerinde/btreemap", "github.com/cockroachdb/pebble", "github.com/fxamacker/cbor",
	"github.com/klauspost/compress", "go.etcd.io/raft", "go.yaml.in/yaml", "golang.org/x/sync", "golang.org/x/sys", "golang.org/x/text", "google.golang.org/protobuf",
	"github.com/netresearch/go-cron", "github.com/KimMachineGun/automemlimit",
}

// TestWeightOfTheSDK: a program that imports only the SDK gets no client of Kafka, Redis or
// any other system.
func TestWeightOfTheSDK(t *testing.T) {
	pkgs := tree(t)
	reached := []string{""}
	for i := 0; i < len(reached); i++ {
		for imp, file := range pkgs[reached[i]].imports {
			dir, ours := strings.CutPrefix(imp, module+"/")
			domain, _, _ := strings.Cut(imp, "/")
			switch {
			case ours && !slices.Contains(reached, dir):
				reached = append(reached, dir)
			case !ours && strings.Contains(domain, ".") && !slices.ContainsFunc(sdkModules, func(m string) bool { return below(imp, m) }):
				t.Errorf("%s imports %s, and so does every application: see decision 70", file, imp)
			}
		}
	}
}

// TestExamplesStandAlone: pkg.go.dev can make a program of each example that has an output.
func TestExamplesStandAlone(t *testing.T) {
	goFiles(t, func(file string, text []byte) {
		if !slices.Contains([]string{".", "mesh", "queue", "service"}, path.Dir(file)) {
			return
		}
		f, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range doc.Examples(f) {
			if e.Output != "" && e.Play == nil {
				t.Errorf("%s: Example%s uses a declaration of another file", file, e.Name)
			}
		}
	})
}

// Every user downloads the module, so the golden archives, which grow by 5 MB with each release, stay out of it. The go command
// leaves out each folder that has its own go.mod.
func TestGoldenArchivesAreOutsideOfTheModule(t *testing.T) {
	modules := filesEndingIn(t, "/go.mod")
	for _, archive := range filesEndingIn(t, ".zip") {
		isBelow := func(goMod string) bool { return below(archive, path.Dir(goMod)) }
		if !slices.ContainsFunc(modules, isBelow) {
			t.Errorf("%s is a part of the module that users download: give its folder a go.mod, as in internal/test/api/testdata", archive)
		}
	}
}
