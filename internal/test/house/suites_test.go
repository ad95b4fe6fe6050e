package house

import (
	"go/build/constraint"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// beyondGo matches the calls by which a test starts a server, a browser or another language.
var beyondGo = regexp.MustCompile(`\b(rig\.(Postgres|Kafka|Redis|Fleet|Nginx|Node|NPM|PIP|Python|Java|Maven)|servers\.Start\w+|` +
	`stage\.(Node|NPM|PIP|Python|Java\w*|Maven|TypeScript)|browser\.Open)\(`)

// hiddenInputs matches the calls whose inputs Go's cache of test results does not see, and skipsIfShort those that
// keep a test out of make test.
var (
	hiddenInputs = regexp.MustCompile(`\bspawn\.(Build|Pawl|Released)\(|\bexec\.Command.*"(go|git|make)"`)
	skipsIfShort = regexp.MustCompile(`\btesting\.Short\(|\brig\.(Pawl|Build|Released)\(`)
)

// foreignTests are the folders with tests in other languages, which the tests of package sdk run.
var foreignTests = []string{"sdk/python/tests", "sdk/typescript/test", "sdk/java/test", "sdk/java/fixture/test", "sdk/java/spring/test", "sdk/java/spring/jpa", "examples/spring/src/test"}

var foreignTest = regexp.MustCompile(`(^test_.*\.py|\.test\.[cm]?[jt]s|Tests?\.java)$`)

// TestEveryTestHasASuite checks that each test file of each module has build tags that a suite sets, and that
// the quick tests need nothing but Go. Package suites checks that each test is in a part.
func TestEveryTestHasASuite(t *testing.T) {
	makefile, counts := read(t, "Makefile"), map[string]int{}
	err := filepath.WalkDir("../../..", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		file = strings.TrimPrefix(filepath.ToSlash(file), "../../../")
		switch name := d.Name(); {
		case d.IsDir() && (name == "node_modules" || name == "testdata" || name == "dist" || name != ".." && name[0] == '.'):
			return filepath.SkipDir
		case foreignTest.MatchString(name):
			if !isRunByGo(t, file) {
				t.Errorf("no test in Go runs %s", file)
			}
		case strings.HasSuffix(name, "_test.go"):
			text := read(t, file)
			suite := suiteOf(t, text)
			counts[suite]++
			switch call := beyondGo.FindString(text); {
			case suite == "":
				t.Errorf("%s is in no suite: its build tags never hold", file)
			case suite == "peers" && !below(file, "internal/bench"):
				t.Errorf("%s has the tag peers, which no suite sets, and is no benchmark", file)
			case suite == "go" && call != "":
				t.Errorf("%s calls %s), so it needs the build tag systems or packages", file, call)
			case suite == "go" && hiddenInputs.MatchString(text) && !skipsIfShort.MatchString(text):
				t.Errorf("%s has %s, so it must skip under -short: a cached result would hide a change", file, hiddenInputs.FindString(text))
			case suite == "mutants" && !regexp.MustCompile(`-tags mutants .*\./`+path.Dir(file)+` `).MatchString(makefile):
				t.Errorf("make mutants does not run %s", file)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, suite := range []string{"go", "systems", "packages"} {
		if counts[suite] == 0 {
			t.Errorf("the suite %s has no files", suite)
		}
	}
}

// suiteOf returns the first suite that compiles a Go file on Linux, or "". The tag peers is for benchmarks that start the
// server of another product; a file for the race detector only sets the constants of other tests.
func suiteOf(t *testing.T, text string) string {
	first, _, _ := strings.Cut(text, "\n")
	if !constraint.IsGoBuild(first) {
		return "go"
	}
	holds, err := constraint.Parse(first)
	if err != nil {
		t.Fatal(err)
	}
	for _, suite := range []string{"go", "systems", "packages", "mutants", "peers", "race"} {
		if holds.Eval(func(tag string) bool { return slices.Contains([]string{suite, "linux", "unix"}, tag) }) &&
			(suite != "race" || !strings.Contains(text, "\nfunc Test")) {
			return suite
		}
	}
	return ""
}

// isRunByGo reports whether a test in Go runs a test file of another language. Python and Java
// find the tests of a folder themselves; node gets a list or a pattern.
func isRunByGo(t *testing.T, file string) bool {
	if !slices.ContainsFunc(foreignTests, func(dir string) bool { return below(file, dir) }) {
		return false
	}
	runner := read(t, "sdk/sdk_test.go")
	return !strings.Contains(file, ".test.") || strings.Contains(runner, path.Base(file)) || strings.Contains(runner, "*.test"+path.Ext(file))
}
