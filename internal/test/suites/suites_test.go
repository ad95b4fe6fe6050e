package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	succeeds(t, err)
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	succeeds(t, os.MkdirAll(filepath.Dir(file), 0o700))
	succeeds(t, os.WriteFile(file, []byte(text), 0o600))
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var testFunction = regexp.MustCompile(`(?m)^func ((Test|Fuzz|Example)\w*)\(`)

// testsOfCheckout returns the names of the tests by module and package, without those that start the server of a peer.
func testsOfCheckout(t *testing.T) map[string]map[string][]string {
	all := map[string]map[string][]string{}
	succeeds(t, filepath.WalkDir(".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if name := d.Name(); d.IsDir() && file != "." && (name[0] == '.' || slices.Contains([]string{"node_modules", "testdata", "dist"}, name)) {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(file, "_test.go") || strings.HasPrefix(read(t, file), "//go:build peers") {
			return nil
		}
		module := filepath.Dir(file)
		for _, err := os.Stat(module + "/go.mod"); err != nil; _, err = os.Stat(module + "/go.mod") {
			module = filepath.Dir(module)
		}
		pkg, _ := filepath.Rel(module, filepath.Dir(file))
		if module, pkg = strings.TrimPrefix(filepath.ToSlash(module), "."), filepath.ToSlash(pkg); all[module] == nil {
			all[module] = map[string][]string{}
		}
		for _, found := range testFunction.FindAllStringSubmatch(read(t, file), -1) {
			all[module][pkg] = append(all[module][pkg], found[1])
		}
		return nil
	}))
	return all
}

func TestEachTestIsInOnePart(t *testing.T) {
	t.Chdir("../../..")
	runsOnce := func(tier []part, quick bool, module, pkg string, tests []string) {
		var batches []batch
		for _, s := range (selection{module: module, quick: quick}).rivals(tier) {
			batches = append(batches, s.batches([]string{pkg}, tier)...)
		}
		for _, test := range tests {
			running := slices.DeleteFunc(slices.Clone(batches), func(b batch) bool {
				return !slices.Contains(b.packages, pkg) || slices.Contains(b.skip, test) || len(b.run) > 0 && !slices.Contains(b.run, test)
			})
			if len(running) != 1 {
				t.Errorf("%s of %s runs %d times (quick: %t)", test, filepath.Join(module, pkg), len(running), quick)
			}
		}
	}
	all := testsOfCheckout(t)
	for module, packages := range all {
		for pkg, tests := range packages {
			if runsOnce(release, false, module, pkg, tests); module == "" {
				runsOnce(gate, true, module, pkg, tests)
			}
		}
	}
	for _, p := range slices.Concat(gate, release) {
		for _, s := range p.tests {
			var tests []string
			for folder := range strings.FieldsSeq(s.folders) {
				_, err := os.Stat(filepath.Join(s.module, folder))
				succeeds(t, err)
				tests = append(tests, all[s.module][folder]...)
			}
			for name := range strings.FieldsSeq(s.names) {
				if test, _, _ := strings.Cut(name, "/"); !slices.Contains(tests, test) {
					t.Errorf("the part %s names %s, which is not in %s", p.name, test, s.folders)
				}
			}
		}
	}
}

func TestCIRunsTheGate(t *testing.T) {
	t.Chdir("../../..")
	steps := []string{"make demo", "make test", "make test-race"}
	for _, p := range gate[1:] {
		steps = append(steps, "make test-gate PARTS="+p.name)
	}
	for _, step := range steps {
		if !strings.Contains(read(t, ".ci/run"), "\nstep "+step+"\n") {
			t.Errorf(".ci/run does not run %s", step)
		}
	}
	if !regexp.MustCompile("`" + newestRelease + "` \\| \\d+ \\|\n\n").MatchString(read(t, "docs/internals/old-data.md")) {
		t.Errorf("the gate upgrades from %s, which is not the last release of docs/internals/old-data.md", newestRelease)
	}
}

func TestContributingNamesEachPart(t *testing.T) {
	for _, p := range release {
		if !strings.Contains(read(t, "../../../CONTRIBUTING.md"), "**"+p.name+"**") {
			t.Errorf("CONTRIBUTING.md does not say which changes need the part %s", p.name)
		}
	}
}

func TestOutputHasEachFailure(t *testing.T) {
	const events = `{"Action":"build-output","Output":"a.go:1: undefined\n"}
{"Action":"output","Package":"p","Test":"TestGood","Output":"noise\n"}
{"Action":"output","Package":"p","Test":"TestBad","Output":"got 1\n"}
{"Action":"pass","Package":"p","Test":"TestGood"}
{"Action":"fail","Package":"p","Test":"TestBad"}
{"Action":"output","Package":"p","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"output","Package":"p","Output":"FAIL p\n"}
{"Action":"fail","Package":"p"}
`
	var out strings.Builder
	condense(strings.NewReader(events), &out, map[string]bool{}, map[string]bool{})
	if want := "a.go:1: undefined\ngot 1\n--- TestHangs has not ended\npanic: test timed out\nFAIL p\n"; out.String() != want {
		t.Errorf("the output is\n%s", &out)
	}
}

// notingTests append their names to the file that RAN names.
const notingTests = `package p
import ("os"; "testing")
func note(t *testing.T) {
	f, _ := os.OpenFile(os.Getenv("RAN"), os.O_APPEND|os.O_WRONLY, 0)
	defer f.Close()
	f.WriteString(t.Name() + " ")
	if os.Getenv("FAILS") == t.Name() { t.Fail() }
}
func TestA(t *testing.T) { t.Run("x", note); t.Run("xy", note) }
func TestAB(t *testing.T) { note(t) }
func TestSkipped(t *testing.T) { t.Skip() }
`

func TestReleaseRemembersItsParts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command, whose inputs the cache of test results does not see")
	}
	sh := func(line string) string {
		out, err := exec.CommandContext(t.Context(), "sh", "-ec", line).Output()
		succeeds(t, err)
		return strings.TrimSpace(string(out))
	}
	home := t.TempDir()
	for variable, value := range map[string]string{"GOCACHE": sh("go env GOCACHE"), "HOME": home, "XDG_CACHE_HOME": home, "RAN": home + "/ran"} {
		t.Setenv(variable, value)
	}
	t.Chdir(t.TempDir())
	for file, text := range map[string]string{"go.mod": "module m\ngo 1.21", ".gitignore": "bin", "cmd/pawl/main.go": "package main\nfunc main() {}", "p/p_test.go": notingTests} {
		write(t, file, text)
	}
	const commit = "git add .; git -c user.name=test -c user.email=test@example.com commit -qm change"
	sh("go telemetry off; git init -q; " + commit)
	defer func(parts []part) { release = parts }(release)
	release = []part{{name: "x", tests: named("p", "TestA/x")}, {name: "a", tests: named("p", "TestA")}, {name: "rest", tests: in(".")}}

	const all = "TestA/x TestA/xy TestAB "
	for _, c := range []struct{ when, change, parts, fails, ran string }{
		{when: "at first", fails: "TestA/xy", ran: all},
		{when: "after a failure", ran: "TestA/xy "},
		{when: "after all have passed"},
		{when: "a part is named", parts: "rest", fails: "TestAB", ran: "TestAB "},
		{when: "a file is new", change: "touch new", ran: all},
		{when: "the file is gone", change: "rm new", ran: "TestAB "},
		{when: "at the next commit", change: "touch new; " + commit, ran: all},
	} {
		sh(c.change)
		write(t, home+"/ran", "")
		t.Setenv("FAILS", c.fails)
		if err := runRelease(t.Context(), strings.Fields(c.parts)); (err != nil) != (c.fails != "") || read(t, home+"/ran") != c.ran {
			t.Errorf("%s: %q have run, want %q; the error is %v", c.when, read(t, home+"/ran"), c.ran, err)
		}
	}
	for _, name := range []string{"TestSkipped", "TestA/renamed"} {
		if err := (part{tests: named("p", name)}).run(t.Context(), nil); err == nil {
			t.Errorf("a part passes without its test %s", name)
		}
	}
	for name, passes := range map[string]bool{"TestSkipped/x": true, "TestA/renamed": false, "TestRenamed": false} {
		if err := (selection{folders: "p", names: name, optional: true}).run(t.Context(), nil); (err == nil) != passes {
			t.Errorf("the optional test %s has the error %v", name, err)
		}
	}
}
