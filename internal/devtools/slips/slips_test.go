package slips

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"
)

const examples = "github.com/pawl-go/pawl/examples"

// analyzeOnce analyzes the shop in testdata and the examples together, since most of the time goes to their common imports.
var analyzeOnce = sync.OnceValues(func() (*checker.Graph, error) {
	workspace, err := filepath.Abs("testdata/go.work")
	if err != nil {
		return nil, err
	}
	pkgs, err := packages.Load(&packages.Config{
		Mode: packages.LoadAllSyntax | packages.NeedModule, Dir: "testdata", Tests: true,
		Env: append(os.Environ(), "GOWORK="+workspace), BuildFlags: []string{"-mod=readonly"},
	}, "./shop/...", "../../../../examples/...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(pkgs) > 0 {
		return nil, errors.New("the packages do not compile")
	}
	return checker.Analyze([]*analysis.Analyzer{Analyzer}, pkgs, &checker.Options{SanityCheck: true})
})

// analyzed returns the results for the packages whose paths have a prefix.
func analyzed(t *testing.T, prefix string) (results []*checker.Action) {
	t.Helper()
	if testing.Short() {
		t.Skip("it runs the go command")
	}
	graph, err := analyzeOnce()
	if err != nil {
		t.Fatal(err)
	}
	for _, result := range graph.Roots {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
		if strings.HasPrefix(result.Package.PkgPath, prefix) {
			results = append(results, result)
		}
	}
	if results == nil {
		t.Fatalf("no package begins with %s", prefix)
	}
	return results
}

func TestUsualSlipsAreNamed(t *testing.T) {
	list, err := os.ReadFile("../../../sdk/conform/slips.txt")
	if err != nil {
		t.Fatal(err)
	}
	var named []string
	for _, result := range analyzed(t, "shop") {
		for _, d := range result.Diagnostics {
			named = append(named, d.Category)
		}
	}
	for line := range strings.Lines(string(list)) {
		line, _, _ = strings.Cut(line, "#")
		if row := strings.Fields(line); len(row) > 0 && (row[1] != "named" || !slices.Contains(named, row[0])) {
			t.Errorf("the list says %q of the slip %s, and the analyzer names it: %t", row[1], row[0], slices.Contains(named, row[0]))
		}
	}
}

// Each line with the comment "want PATTERN" has one finding, which matches, and the other lines have none. Package analysistest
// would also ask for a comment on each fact.
func TestFindings(t *testing.T) {
	for _, result := range analyzed(t, "shop") {
		wanted := map[string]string{}
		for _, file := range result.Package.GoFiles {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for i, line := range strings.Split(string(text), "\n") {
				if _, pattern, ok := strings.Cut(line, "// want "); ok {
					wanted[fmt.Sprint(file, ":", i+1)] = pattern
				}
			}
		}
		for _, d := range result.Diagnostics {
			at := result.Package.Fset.Position(d.Pos)
			line, got := fmt.Sprint(at.Filename, ":", at.Line), d.Category+": "+d.Message
			if pattern, ok := wanted[line]; !ok || !regexp.MustCompile("^"+pattern).MatchString(got) {
				t.Errorf("%s: found %q, want %q", line, got, pattern)
			}
			delete(wanted, line)
		}
		for line, pattern := range wanted {
			t.Errorf("%s: found nothing, want %q", line, pattern)
		}
	}
}

func TestExamplesHaveNoSlips(t *testing.T) {
	for _, result := range analyzed(t, examples) {
		for _, d := range result.Diagnostics {
			t.Errorf("%v: %s", result.Package.Fset.Position(d.Pos), d.Message)
		}
	}
}
