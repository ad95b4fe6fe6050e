//go:build packages

package sdk

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// release is a released commit. Its tutorials and tests are programs that must keep working.
type release struct {
	commit  string
	goTests string // the directory of the tests of the Go SDK
	// converted has pairs of old and new text, for the changes that docs/compatibility.md asks of a Go program.
	converted []string
	// leftOut names, by language, the tests that no longer hold, or their files. Only three reasons count: a
	// test asserts a wrong result that has been corrected, or a strictness that has become a warning, or internals, such as the wording of an error.
	leftOut map[string][]string
}

// TestReleases runs the tutorials and the package tests of each release, from the history of git, against
// the packages and the engine of this checkout.
func TestReleases(t *testing.T) {
	t.Parallel()
	for _, r := range releases {
		t.Run(r.commit, func(t *testing.T) {
			t.Parallel()
			for _, part := range []struct {
				language, needs string
				test            func(t *testing.T, tree string, leftOut []string)
			}{
				{"go", r.goTests, r.testGo},
				{"typescript", "sdk/typescript", testOldTypeScript},
				{"python", "sdk/python", testOldPython},
				{"java", "sdk/java", testOldJava},
			} {
				t.Run(part.language, func(t *testing.T) {
					t.Parallel()
					tree := r.checkOut(t)
					if !exists(tree, part.needs) {
						t.Skip("the release has no SDK for this language")
					}
					part.test(t, tree, r.removeFiles(t, tree, part.language))
				})
			}
		})
	}
}

func exists(tree, path string) bool {
	_, err := os.Stat(filepath.Join(tree, path))
	return err == nil
}

// checkOut returns a directory with the files of the release.
func (r release) checkOut(t *testing.T) string {
	tree, archive := t.TempDir(), filepath.Join(t.TempDir(), "release.tar")
	run(t, rig.Root(t), nil, "sh", "-c", `git archive -o "$0" "$1" || { echo "this test needs the history: git fetch --unshallow" >&2; exit 1; }`, archive, r.commit)
	run(t, tree, nil, "tar", "-xf", archive)
	r.reword(&project{T: t, dir: tree})
	return tree
}

// reword lets the tests of a release expect the present wording of messages, which is no part of the promise. COMMIT.tsv in
// testdata/reworded has the texts that changed after that release. Each line has the file of a test, its old text, and the new text.
func (r release) reword(p *project) {
	isThis := func(other release) bool { return other.commit == r.commit }
	for _, since := range releases[slices.IndexFunc(releases, isThis):] {
		list := filepath.Join("sdk", "testdata", "reworded", since.commit+".tsv")
		if !exists(rig.Root(p), list) {
			continue
		}
		for line := range strings.Lines(p.read(filepath.Join(rig.Root(p), list))) {
			columns := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			if len(columns) != 3 {
				p.Fatalf("%s has the line %q: want three columns", list, line)
			}
			if file := strings.Replace(columns[0], "test/gosdk", r.goTests, 1); exists(p.dir, file) { // the first releases have those tests elsewhere
				p.write(file, strings.ReplaceAll(p.read(filepath.Join(p.dir, file)), columns[1], columns[2]))
			}
		}
	}
}

// removeFiles removes the files that are left out, and returns the names of the tests that are.
func (r release) removeFiles(t *testing.T, tree, language string) (tests []string) {
	for _, name := range r.leftOut[language] {
		if !exists(tree, name) {
			tests = append(tests, name)
		} else if err := os.Remove(filepath.Join(tree, name)); err != nil {
			t.Fatal(err)
		}
	}
	return tests
}

// anyOf returns a regular expression for the names. Without names it matches none.
func anyOf(names []string) string {
	quoted := []string{"no test has this name"}
	for _, name := range names {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	return "(" + strings.Join(quoted, "|") + ")"
}

// testGo runs the tests that use the SDK from outside, and the tutorial.
func (r release) testGo(t *testing.T, tree string, leftOut []string) {
	p := &project{T: t, dir: tree}
	runGoTests(p, r.goTests, strings.NewReplacer(slices.Concat(r.converted, correctedResults)...), "-test.short", "-test.timeout=20m", "-test.skip", "^"+anyOf(leftOut)+"$")
	if dir := "examples/tutorial"; exists(tree, dir) {
		p.copy("../go.mod", "../go.sum") // it makes a module from these, which must require this checkout
		runGoTests(p, dir, strings.NewReplacer(`filepath.Abs("../..")`, fmt.Sprintf("filepath.Abs(%q)", rig.Root(t)),
			`m.write("go.sum",`, inWorkspace+`; m.write("go.sum",`))
	}
}

// inWorkspace is a statement for the test of a released tutorial, whose module then reuses the compiled packages of this checkout.
const inWorkspace = `m.write("go.work", regexp.MustCompile("(?m)^go .*\n").FindString(m.read("go.mod"))+fmt.Sprintf("use .\nuse %q\n", root))`

var insideGoSDK = regexp.MustCompile(`(?m)^package pawl$`)

// runGoTests compiles the tests of a directory in place of those of this checkout, and runs them in that directory.
func runGoTests(p *project, dir string, edits *strings.Replacer, flags ...string) {
	pkg := filepath.Join(rig.Root(p), dir)
	overlay, work := map[string]string{}, &project{T: p.T, dir: p.TempDir()}
	today, _ := filepath.Glob(filepath.Join(pkg, "*_test.go"))
	for _, file := range today {
		overlay[file] = ""
	}
	files, _ := filepath.Glob(filepath.Join(p.dir, dir, "*_test.go"))
	for _, file := range files {
		if text, name := p.read(file), filepath.Base(file); !insideGoSDK.MatchString(text) {
			work.write(name, edits.Replace(text))
			overlay[filepath.Join(pkg, name)] = filepath.Join(work.dir, name)
		}
	}
	text, _ := json.Marshal(map[string]any{"Replace": overlay})
	work.write("overlay.json", string(text))
	tests := filepath.Join(work.dir, "tests")
	run(p.T, rig.Root(p), nil, "go", "test", "-c", "-vet=off", "-ldflags=-s", "-overlay", filepath.Join(work.dir, "overlay.json"), "-o", tests, pkg)
	run(p.T, filepath.Join(p.dir, dir), nil, append([]string{tests}, flags...)...)
}

// oldProject returns a project that uses the packages of this checkout, and has their command.
func oldProject(t *testing.T, env ...string) *project {
	p := newProject(t, "bin", filepath.Join(rig.Root(t), "sdk/typescript/node_modules/.bin"))
	p.env = append(append(p.env, sources(t)...), env...)
	p.sh(`mkdir bin && ln -s "$PAWL_BIN" bin/pawl`)
	return p
}

func testOldTypeScript(t *testing.T, tree string, leftOut []string) {
	p := oldProject(t)
	today, err := spawn.TypeScript(t.Context(), p.dir)
	if err != nil {
		t.Fatal(err)
	}
	p.write("package.json", `{"type": "module"}`)
	p.sh("ln -s " + today + "/node_modules ..") // Express
	p.followPage(tourOf(tree, "typescript"))
	dir := filepath.Join(tree, "sdk/typescript")
	run(t, dir, nil, "sh", "-ec", `rm -rf src bin; cp "$0/package.json" .; ln -s "$0/dist" "$0/node_modules" .`, today)
	// A test waits until a run goes to disk, which takes two minutes by default.
	run(t, dir, append(sources(t), "PAWL_SUSPEND_AFTER=1s"), "sh", "-c", `exec node --test --test-skip-pattern="$0" test/*.test.js`, "^"+anyOf(leftOut)+"$")
}

func testOldPython(t *testing.T, tree string, leftOut []string) {
	const runner = `import sys, unittest
class Loader(unittest.TestLoader):
    def getTestCaseNames(self, case):
        return [name for name in super().getTestCaseNames(case) if name not in sys.argv]
unittest.main(None, argv=["", "discover", "--buffer", "--start-directory", "tests"], testLoader=Loader())`
	today := filepath.Join(rig.Root(t), "sdk", "python")
	p := oldProject(t, rig.PIP(t, today)+string(filepath.ListSeparator)+today)
	p.sh("ln -s " + rig.Python(t) + " bin/python")
	p.followPage(tourOf(tree, "python"))
	dir := filepath.Join(tree, "sdk/python")
	run(t, dir, nil, "rm", "-r", "pawl")
	run(t, dir, p.env, append([]string{rig.Python(t), "-c", runner}, leftOut...)...)
}

func testOldJava(t *testing.T, tree string, leftOut []string) {
	jvm := rig.Java(t, filepath.Join(tree, "sdk/java/test"), rig.Maven(t, "java"))
	p := oldProject(t, "JDK_JAVA_OPTIONS="+strings.Join(spawn.QuickJVM, " "), "CLASSPATH="+filepath.Join(rig.Root(t), "sdk/java/src", spawn.Classes))
	p.followPage(tourOf(tree, "java"))
	run(t, "", sources(t), append(jvm, "org.junit.platform.console.ConsoleLauncher", "execute", "--scan-classpath", "--fail-if-no-tests",
		"--disable-ansi-colors", "--details=summary", "--exclude-methodname", ".*#"+anyOf(leftOut))...)
}

// tourOf returns the page of a release that has the short programs of a language.
func tourOf(tree, language string) string {
	page := filepath.Join(tree, "docs", "tour", language+".md")
	if _, err := os.Stat(page); err != nil {
		return filepath.Join(tree, "docs", language+".md") // in a release without a tour
	}
	return page
}
