//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestWorkersOutlastTheOwnerOfTheEngine: the process that has started the engine exits at once.
// The action of another one continues, also after that one has begun to close.
func TestWorkersOutlastTheOwnerOfTheEngine(t *testing.T) {
	t.Parallel()
	for first, second := range map[string]string{"Node": "Python", "Python": "Java", "Java": "Node"} {
		dir, signal := t.TempDir(), filepath.Join(t.TempDir(), "done")
		env := []string{"PAWL_ENGINE=local:" + dir + "?durability=process"}
		pawl := func(args ...string) string {
			return strings.TrimSpace(run(t, "", nil, append([]string{rig.Pawl(t), "--engine", dir}, args...)...))
		}
		owner := startPeer(t, first, env, "50")
		owner.Line("counted 50.")
		worker := startPeer(t, second, env, "50")
		worker.Line("counted 50.")
		id := pawl("call", second+"/a", "hold", `"`+filepath.ToSlash(signal)+`"`, "--id-only")
		worker.Line("holding")
		owner.Apply(system.Terminate)
		owner.Wait()
		worker.Apply(system.Terminate)
		if err := os.WriteFile(signal, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		worker.Wait()
		next := startPeer(t, second, env)
		next.Line("hosting")
		if got := pawl("invocations", "wait", id); got != "1" {
			t.Errorf("after the end of %s, the action of %s has ended in attempt %s", first, second, got)
		}
		next.Apply(system.KillGroup)
	}
}
