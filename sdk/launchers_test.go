//go:build packages && unix

package sdk

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// shim is the command pawl of a version manager. It ends a loop, which would otherwise start processes without bound.
const shim = `#!/bin/sh
export HOPS=x$HOPS
[ $HOPS = xxxx ] && echo "the launcher loops" && exit 9
exec `

// With PAWL_BIN=$(which pawl), the launcher of a package is told to run itself.
func TestLauncherThatPawlBinNames(t *testing.T) {
	t.Parallel()
	env, root := sources(t), rig.Root(t)
	for name, launcher := range map[string]string{
		"python":     rig.Python(t) + " -m pawl",
		"typescript": "node " + filepath.Join(root, "sdk/typescript/dist/cli.js"),
		"java":       strings.Join(rig.Java(t, "testdata"), " ") + " pawl.Main",
	} {
		inParallel(t, name, func(t *testing.T) {
			command := filepath.Join(t.TempDir(), "pawl")
			if err := os.WriteFile(command, []byte(shim+launcher+` "$@"`), 0o700); err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), command, "version")
			cmd.Env = append(append(cmd.Environ(), env...), "PAWL_BIN="+command)
			// The sources have no program of their own to fall back on.
			if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "PAWL_BIN names this launcher") {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}
