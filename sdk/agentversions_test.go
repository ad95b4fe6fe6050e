//go:build packages

package sdk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestAgentVersions checks that each adapter names the versions that TestAgentFrameworks installs, in one warning about any other.
func TestAgentVersions(t *testing.T) {
	t.Parallel()
	pinned, earlier := pinnedFrameworks(t)
	for adapter, framework := range map[string]string{"openai_agents": "openai-agents", "pydantic_ai": "pydantic-ai-slim"} {
		inParallel(t, adapter, func(t *testing.T) {
			version := fmt.Sprintf("from importlib.metadata import version; print(version(%q), end='')", framework)
			tested := earlier.python(t, "-c", version) + " and " + pinned.python(t, "-c", version)
			metadata := strings.ReplaceAll(framework, "-", "_") + "-99.0.0.dist-info/METADATA"
			other := folderWith(t, metadata, "Name: "+framework+"\nVersion: 99.0.0\n")
			warnsOnlyIn(t, other, pinned, framework, tested, rig.Python(t), "-c", "import pawl.agents."+adapter)
		})
	}
	inParallel(t, "vercel_ai", func(t *testing.T) {
		tested := run(t, pinned.dir, nil, "node", "-p", "['ai-6', 'ai'].map(name => require(name + '/package.json').version).join(' and ')")
		other := folderWith(t, "node_modules/ai/package.json", `{"version": "99.0.0"}`)
		warnsOnlyIn(t, other, pinned, "ai", strings.TrimSpace(tested), "node", "-e", fmt.Sprintf("import(%q)", pinned.dir+"/node_modules/pawl/dist/vercel-ai.js"))
	})
}

// warnsOnlyIn runs a command that loads an adapter, beside the pinned framework and in a folder with its version 99.0.0.
func warnsOnlyIn(t *testing.T, other string, pinned frameworks, framework, tested string, command ...string) {
	t.Helper()
	command = append([]string{"sh", "-c", `"$@" 2>&1`, "sh"}, command...)
	if got := run(t, pinned.dir, pinned.env(t), command...); got != "" {
		t.Errorf("with a tested version the adapter logs %s", got)
	}
	want := fmt.Sprintf("is tested with %s %s, but you have 99.0.0", framework, tested)
	if got := run(t, other, pinned.env(t), command...); strings.Count(got, want) != 1 {
		t.Errorf("the adapter logs %q, want once %q", got, want)
	}
	page, err := os.ReadFile("../docs/reference/agents.md")
	if row := fmt.Sprintf("| `%s` | %s |", framework, tested); err != nil || !strings.Contains(string(page), row) {
		t.Errorf("docs/reference/agents.md lacks the row %s (%v)", row, err)
	}
}

func folderWith(t *testing.T, file, text string) string {
	t.Helper()
	dir := t.TempDir()
	file = filepath.Join(dir, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestNewestAgentFrameworks runs the scenarios with the versions that pip and npm install today. It can fail without a change of Pawl.
func TestNewestAgentFrameworks(t *testing.T) {
	t.Parallel()
	pinnedFrameworks(t) // skips the test where nothing may be installed
	root := t.TempDir()
	dir := filepath.Join(root, "sdk", "testdata", "agents") // the scenarios find the docs from there
	t.Log(run(t, root, []string{"ROOT=" + rig.Root(t), "PYTHON=" + rig.Python(t)}, "sh", "-ec", `
		ln -s "$ROOT/docs" "$ROOT/examples" .
		mkdir -p sdk/testdata/agents && cd sdk/testdata/agents
		from="$ROOT/sdk/testdata/agents"
		cp -R "$from"/*.py "$from"/*.mjs "$from"/*.ts "$from/patterns" .
		echo '{"type": "module"}' >package.json
		# Without @latest, npm takes an older major version for an older Node.
		npm install --no-audit --no-fund ai@latest @ai-sdk/openai@latest zod ai-6@npm:ai@6 @ai-sdk/openai-6@npm:@ai-sdk/openai@3
		npm ls
		ln -s "$ROOT/sdk/typescript" node_modules/pawl
		"$PYTHON" -m pip install --quiet --only-binary :all: --no-compile --target .packages openai-agents 'pydantic-ai-slim[openai]'
		ls -d .packages/openai*-info .packages/pydantic*-info`))
	frameworks{dir, filepath.Join(dir, ".packages")}.test(t)
}
