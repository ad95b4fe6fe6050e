//go:build packages

package dunningrun

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// typeScriptServer checks the types of a copy of the example, compiles it, and returns the command of its server.
func typeScriptServer(t *testing.T) (env, command []string) {
	rig.Node(t)
	dir := t.TempDir()
	sdk, err := spawn.TypeScript(t.Context(), dir)
	err = errors.Join(err, os.CopyFS(dir, os.DirFS(example)), os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type":"module"}`), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	tools := filepath.Join(sdk, "node_modules")
	tsc := exec.CommandContext(t.Context(), filepath.Join(tools, ".bin", "tsc"), "--strict", "--skipLibCheck", "--module", "nodenext", "--target", "es2026",
		"--types", "node", "--typeRoots", filepath.Join(tools, "@types"), "server.ts")
	tsc.Dir = dir
	if out, err := tsc.CombinedOutput(); err != nil {
		t.Fatalf("tsc: %v\n%s", err, out)
	}
	return nil, []string{"node", filepath.Join(dir, "server.js")}
}
