package initcmd

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

const checkout = "../../../.."

func pawlInit(args ...string) (string, error) {
	var out strings.Builder
	cmd := Commands(&cli.CLI{Out: &out})[0]
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(args)
	err := cmd.Execute()
	return out.String(), err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	must(t, err)
	return string(text)
}

func wantEntries(t *testing.T, dir string, want int) {
	t.Helper()
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != want {
		t.Errorf("the directory has %v (%v), want %d entries", entries, err, want)
	}
}

func TestProjects(t *testing.T) {
	onlyForTutorials := regexp.MustCompile(`surname.*\[1\]|step \d|pawl\.agents`)
	for language, names := range map[string]string{
		"go":         "go.mod main.go main_test.go order.go order_test.go partners.go stock.go job/main.go standin/main.go",
		"python":     "requirements.txt app.py check.py job.py order.py pytest.ini test_app.py test_order.py partners.py stock.py stand_in.py",
		"typescript": "package.json tsconfig.json app.ts app.test.ts check.ts job.ts order.ts order.test.ts partners.ts stock.ts stand-in.ts",
		"java":       "pom.xml StandIn.java src/main/java/shop/Job.java src/main/java/shop/Order.java src/main/java/shop/Stock.java src/test/java/shop/OrderTest.java",
	} {
		dir := filepath.Join(t.TempDir(), "new", "my shop")
		out, err := pawlInit(language, dir)
		must(t, err)
		if !strings.Contains(out, "my shop'\n") && !strings.Contains(out, "my shop\"\n") || strings.Contains(out, "support.py") {
			t.Errorf("%s: the output is\n%s", language, out)
		}
		for name := range strings.FieldsSeq(names + " .gitignore .dockerignore Dockerfile README.md AGENTS.md") {
			if found := onlyForTutorials.FindString(read(t, dir, name)); found != "" {
				t.Errorf("%s has %q", name, found)
			}
		}
	}
}

func TestRulesFitOnePageAndMatchTheManual(t *testing.T) {
	for _, language := range languages {
		project, err := projectFiles(language, runtime.GOOS)
		must(t, err)
		rules := project["AGENTS.md"]
		if words := len(strings.Fields(rules)); words > 1000 {
			t.Errorf("the rules for %s have %d words", language, words)
		}
		for _, page := range regexp.MustCompile(`docs/[\w/-]+\.md`).FindAllString(rules+project["README.md"], -1) {
			if _, err := os.Stat(filepath.Join(checkout, page)); err != nil {
				t.Error(err)
			}
		}
	}
}

// The rules teach both the tail call and the unique id, which a tail call keeps. The manual's snippet is tested to ship in each round.
func TestRulesGiveEachRoundItsOwnID(t *testing.T) {
	guide, idOfRound := read(t, checkout, "docs/guides/workflows.md"), regexp.MustCompile(`(?i)unique_?id\(.*month`)
	for _, language := range languages {
		project, err := projectFiles(language, runtime.GOOS)
		must(t, err)
		isTested := func(code string) bool { return idOfRound.MatchString(code) && strings.Contains(guide, code) }
		if !slices.ContainsFunc(strings.Split(project["AGENTS.md"], "`"), isTested) {
			t.Errorf("the rules for %s lack the manual's id for the round of a loop", language)
		}
	}
}

func TestNothingFetchesPawlFromARegistry(t *testing.T) {
	fetches := regexp.MustCompile(`(?m)npx |(npm i|pip install).* pawl|"pawl":|^pawl(-sdk)?([=>~]|$)|pawl[\w-]*</artifactId>\s*<version>\d`)
	for _, language := range languages {
		project, err := projectFiles(language, runtime.GOOS)
		must(t, err)
		for name, text := range project {
			if fetches.MatchString(text) || name == "go.mod" && !strings.Contains(text, "replace github.com/pawl-go/pawl => /") {
				t.Errorf("%s of %s can fetch Pawl by its name:\n%s", name, language, text)
			}
		}
	}
}

func TestKeepsTheFilesOfAnInstallation(t *testing.T) {
	for language, name := range map[string]string{"go": "go.mod", "typescript": "package.json", "python": "requirements.txt", "java": ".gitignore"} {
		t.Chdir(t.TempDir())
		must(t, os.WriteFile(name, []byte("mine"), 0o600))
		out, err := pawlInit(language)
		must(t, err)
		if read(t, ".", name) != "mine" || read(t, ".", "AGENTS.md") == "" || !strings.Contains(out, "kept  "+name) {
			t.Errorf("%s is %q, and the output\n%s", name, read(t, ".", name), out)
		}
	}
}

func TestKeepsTheFilesOfAnImage(t *testing.T) {
	for _, name := range []string{"Dockerfile", ".dockerignore"} {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("mine"), 0o600))
		if out, err := pawlInit("go", dir); err != nil || read(t, dir, name) != "mine" || !strings.Contains(out, "kept  "+name) {
			t.Errorf("%s is %q, the error %v, and the output\n%s", name, read(t, dir, name), err, out)
		}
	}
}

func TestAConflictWritesNothing(t *testing.T) {
	elsewhere := t.TempDir()
	for name, put := range map[string]func(string) error{
		"pom.xml":      func(at string) error { return os.WriteFile(at, nil, 0o600) },
		"README.md":    func(at string) error { return os.Mkdir(at, 0o700) },
		"src":          func(at string) error { return os.Symlink(elsewhere, at) },
		"StandIn.java": func(at string) error { return os.Symlink(filepath.Join(elsewhere, "missing"), at) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := put(filepath.Join(dir, name)); err != nil {
				t.Skip("Windows needs a privilege for links:", err)
			}
			if _, err := pawlInit("java", dir); err == nil || !strings.Contains(err.Error(), "already has "+name+". ") {
				t.Errorf("the error is %v", err)
			}
			wantEntries(t, dir, 1)
			wantEntries(t, elsewhere, 0)
		})
	}
}

func TestAFailedWriteRemovesOnlyTheNewFiles(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "b"), []byte("mine"), 0o600))
	if err := (files{"a": "new", "b": "new"}).createAll(dir, []string{"a", "b"}); err == nil || read(t, dir, "b") != "mine" {
		t.Errorf("the error is %v, and b is %q", err, read(t, dir, "b"))
	}
	wantEntries(t, dir, 1)
}

func TestBadArguments(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("notes", nil, 0o600))
	for want, args := range map[string][]string{"go, typescript, python, java": {"ruby"}, "is empty": {"go", ""}, "notes": {"go", "notes"}} {
		if _, err := pawlInit(args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: the error is %v", args, err)
		}
	}
	wantEntries(t, ".", 1)
}
