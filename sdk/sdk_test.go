//go:build packages

package sdk

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// sources returns the environment in which programs use the packages of this checkout.
func sources(t *testing.T) []string {
	t.Helper()
	rig.Node(t)
	if _, err := spawn.TypeScript(t.Context(), "testdata"); err != nil {
		t.Fatal(err)
	}
	layers, _ := filepath.Glob("python/pawl/_[a-z]*")
	for _, dir := range append(layers, "python/pawl", "python/tests", "typescript/test", "testdata", "conform/cases") {
		os.ReadDir(dir) // go test then notices their changes
	}
	return []string{"PAWL_BIN=" + rig.Pawl(t), spawn.PythonPath(rig.Root(t))}
}

// run runs a command in a directory, and returns its standard output.
func run(t *testing.T, dir string, env []string, command ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 35*time.Minute)
	defer cancel()
	var errs strings.Builder
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Stderr, cmd.WaitDelay = dir, &errs, rig.Patience
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(command, " "), err, out, &errs)
	}
	return string(out)
}

// inParallel runs a parallel subtest. The long tests are split into those, so that none of them runs alone at the end.
func inParallel(t *testing.T, name string, test func(t *testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		test(t)
	})
}

// conform plays the transcripts for a command.
func conform(t *testing.T, dir string, env []string, command ...string) {
	t.Helper()
	t.Log(run(t, dir, env, append([]string{rig.Build(t, "./sdk/conform")}, command...)...))
}

// eachVersion runs a test once for each version among programs. The subtest of the first program is named default, and the others by their versions.
func eachVersion(t *testing.T, programs []string, test func(t *testing.T, program string)) {
	seen := map[string]bool{}
	for i, program := range programs {
		name := regexp.MustCompile(`\d+(\.\d+)?`).FindString(run(t, "", nil, program, "--version"))
		if seen[name] {
			continue
		}
		if seen[name] = true; i == 0 {
			name = "default"
		}
		t.Run(name, func(t *testing.T) { test(t, program) })
	}
}

func TestTypeScript(t *testing.T) {
	t.Parallel()
	env := sources(t)
	eachVersion(t, append([]string{"node"}, filepath.SplitList(os.Getenv("PAWL_NODES"))...), func(t *testing.T, node string) {
		conform(t, "typescript", env, node, "test/suite.js")
		run(t, "typescript", env, "sh", "-c", `exec "$0" --test test/*.test.js`, node)
	})
}

func TestPython(t *testing.T) {
	t.Parallel()
	env, pythons := sources(t), []string{rig.Python(t)}
	for _, dir := range []string{os.ExpandEnv("$HOME/.pyenv/versions/*/bin"), "/usr/bin", "/usr/local/bin", "/opt/homebrew/bin"} {
		for _, minor := range []string{"1[5-9]", "[2-9][0-9]"} {
			found, _ := filepath.Glob(dir + "/python3." + minor)
			pythons = append(pythons, found...)
		}
	}
	eachVersion(t, pythons, func(t *testing.T, python string) {
		for _, methods := range []string{"plain", "async"} {
			conform(t, "python", env, python, "tests/suite.py", methods)
		}
		run(t, "python", env, python, "-m", "unittest", "discover", "--buffer", "--start-directory", "tests")
	})
}

// TestRuby checks the example of an SDK, which has only the first abilities.
func TestRuby(t *testing.T) {
	t.Parallel()
	const dir = "../examples/ruby"
	os.ReadDir(dir) // go test then notices their changes
	os.ReadDir(dir + "/pawl")
	conform(t, dir, nil, "--abilities", "values,state,errors,calls,flows,connection", "ruby", "suite.rb")
	env := []string{"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=" + t.TempDir()}
	got := run(t, dir, env, "sh", "-ec", "for reader in ann bob eve; do ruby library.rb $reader; done")
	if got != "Emma is with ann\nEmma is with ann and bob\nall copies are lent: ask ann or bob\n" {
		t.Errorf("the library prints\n%s", got)
	}
}

func TestBenchLanguages(t *testing.T) {
	var r rounds.Report
	out := run(t, "", sources(t), rig.Build(t, "./internal/bench/jobs"), "languages", "--pawl", rig.Pawl(t), "-json", "--alone", "--rounds=1", "--duration=20ms", "--durability=process")
	if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Figures) != 13 || r.Figures[12].Ops < 64 {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestBenchRehearsal(t *testing.T) {
	t.Parallel()
	if out := run(t, "", sources(t), rig.Python(t), "../internal/bench/rehearsal/rehearsal.py", "100"); !strings.HasPrefix(out, "order: 100 continue") {
		t.Error(out)
	}
}

func TestBenchOrdersFromPython(t *testing.T) {
	t.Parallel()
	var r rounds.Report
	out := run(t, "", sources(t), rig.Build(t, "./internal/bench/jobs"), "languages", "--pawl", rig.Pawl(t), "--json", "--alone", "--postgres", "--rounds=1", "--duration=20ms")
	if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Figures) != 4 || r.Figures[3].Ops < 64 {
		t.Errorf("%v\n%s", err, out)
	}
}
