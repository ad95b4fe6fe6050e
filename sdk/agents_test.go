//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// TestAgentFrameworks runs the same scenarios with each adapter and its real framework, against a scripted model on
// loopback. They include the programs of docs/guides/agents.md and the table of patterns in docs/reference/agents.md.
func TestAgentFrameworks(t *testing.T) {
	t.Parallel()
	sdk := filepath.Join(rig.Root(t), "sdk")
	dir := filepath.Join(sdk, "testdata", "agents")
	env := append(sources(t), rig.PIP(t, dir)+string(filepath.ListSeparator)+filepath.Join(sdk, "python"))
	rig.NPM(t, dir)
	if _, err := spawn.TypeScript(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{dir, filepath.Join(dir, "patterns"), "python/pawl/agents", "../docs/guides", "../docs/reference", "../examples/guides/conversation"} {
		os.ReadDir(folder) // go test then notices their changes
	}
	for _, framework := range []string{"pydantic_ai", "openai_agents", "vercel_ai", "vercel_ai_6"} {
		inParallel(t, framework, func(t *testing.T) {
			run(t, dir, env, rig.Python(t), "scenarios.py", framework)
		})
	}
	for _, framework := range []string{"openai_agents", "pydantic_ai", "vercel_ai"} {
		inParallel(t, "patterns/"+framework, func(t *testing.T) {
			run(t, dir, env, rig.Python(t), "-m", "patterns.compare", framework)
		})
	}
	for _, old := range []release{{commit: "a6e1fcd9"}, {commit: "ae02bb2f"}} {
		inParallel(t, "upgrade/"+old.commit, func(t *testing.T) {
			run(t, dir, env, rig.Python(t), "upgrade.py", old.checkOut(t), rig.Released(t, old.commit))
		})
	}
	inParallel(t, "releases", func(t *testing.T) { run(t, dir, env, rig.Python(t), "releases.py") })
	inParallel(t, "approvals", func(t *testing.T) { run(t, dir, env, rig.Python(t), "approvals.py") })
	inParallel(t, "vercel_releases", func(t *testing.T) { run(t, dir, env, "node", "vercel_releases.mjs") })
	inParallel(t, "vercel_workflow", func(t *testing.T) { run(t, dir, env, "node", "vercel_workflow.mjs") })
	inParallel(t, "types", func(t *testing.T) {
		tsc := filepath.Join(sdk, "typescript", "node_modules", ".bin", "tsc")
		run(t, dir, nil, tsc, "--strict", "--noEmit", "--skipLibCheck", "--module", "nodenext", "vercel_types.ts")
	})
}
