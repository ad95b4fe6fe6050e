//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestAgentFrameworks runs the same scenarios with each adapter and its real framework, against a scripted model on
// loopback. They include the programs of docs/guides/agents.md and the table of patterns in docs/reference/agents.md.
func TestAgentFrameworks(t *testing.T) {
	t.Parallel()
	pinned, earlier := pinnedFrameworks(t)
	pinned.test(t)
	inParallel(t, "earlier/openai_records", func(t *testing.T) { earlier.python(t, "openai_records.py") })
	for _, framework := range []string{"openai_agents", "pydantic_ai"} {
		inParallel(t, "earlier/"+framework, func(t *testing.T) { earlier.python(t, "-m", "patterns.compare", framework) })
	}
	for _, commit := range []string{"a6e1fcd9", "ae02bb2f"} {
		inParallel(t, "upgrade/"+commit, func(t *testing.T) {
			pinned.python(t, "upgrade.py", checkOut(t, commit), rig.Released(t, commit), earlier.packages)
		})
	}
}

// checkOut returns a directory with the files of a released commit, whose adapters store the runs that this checkout must continue.
func checkOut(t *testing.T, commit string) string {
	tree, archive := t.TempDir(), filepath.Join(t.TempDir(), "release.tar")
	run(t, rig.Root(t), nil, "sh", "-c", `git archive -o "$0" "$1" || { echo "this test needs the history: git fetch --unshallow" >&2; exit 1; }`, archive, commit)
	run(t, tree, nil, "tar", "-xf", archive)
	return tree
}

// frameworks is an installation of the agent frameworks.
type frameworks struct {
	dir      string // has the scenarios and node_modules
	packages string // the path of Python's packages
}

// pinnedFrameworks installs the versions that the adapters declare. The earlier ones differ only for Python.
func pinnedFrameworks(t *testing.T) (pinned, earlier frameworks) {
	t.Helper()
	dir := filepath.Join(rig.Root(t), "sdk", "testdata", "agents")
	pip := func(dir string) string { return strings.TrimPrefix(rig.PIP(t, dir), "PYTHONPATH=") }
	pinned = frameworks{dir, pip(dir)}
	rig.NPM(t, dir)
	if _, err := spawn.TypeScript(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{dir, filepath.Join(dir, "patterns"), "python/pawl/agents", "../docs/guides", "../docs/reference", "../examples/guides/conversation"} {
		os.ReadDir(folder) // go test then notices their changes
	}
	return pinned, frameworks{dir, pip(filepath.Join(dir, "earlier")) + string(filepath.ListSeparator) + pinned.packages}
}

func (f frameworks) env(t *testing.T) []string {
	t.Helper()
	return append(sources(t), "PYTHONPATH="+f.packages+string(filepath.ListSeparator)+filepath.Join(rig.Root(t), "sdk", "python"))
}

func (f frameworks) python(t *testing.T, args ...string) string {
	t.Helper()
	return run(t, f.dir, f.env(t), append([]string{rig.Python(t)}, args...)...)
}

// test starts the subtests that need no earlier release.
func (f frameworks) test(t *testing.T) {
	for _, framework := range []string{"pydantic_ai", "openai_agents", "vercel_ai", "vercel_ai_6"} {
		inParallel(t, framework, func(t *testing.T) { f.python(t, "scenarios.py", framework) })
	}
	for _, framework := range []string{"openai_agents", "pydantic_ai", "vercel_ai"} {
		inParallel(t, "patterns/"+framework, func(t *testing.T) { f.python(t, "-m", "patterns.compare", framework) })
	}
	for _, name := range []string{"approvals", "releases", "openai_records", "transcript", "tries"} {
		inParallel(t, name, func(t *testing.T) { f.python(t, name+".py") })
	}
	for _, name := range []string{"vercel_approvals", "vercel_releases", "vercel_transcript", "vercel_tries", "vercel_workflow"} {
		inParallel(t, name, func(t *testing.T) { run(t, f.dir, f.env(t), "node", name+".mjs") })
	}
	inParallel(t, "types", func(t *testing.T) {
		tsc := filepath.Join(rig.Root(t), "sdk", "typescript", "node_modules", ".bin", "tsc")
		run(t, f.dir, nil, tsc, "--strict", "--noEmit", "--skipLibCheck", "--module", "nodenext", "vercel_types.ts")
	})
}
