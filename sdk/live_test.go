//go:build packages

package sdk

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// TestLiveGuide runs the programs of the guide. examples/tutorial runs the one in Go.
func TestLiveGuide(t *testing.T) {
	t.Parallel()
	env, p := sources(t), newProject(t, "bin")
	var want string
	for _, b := range block.FindAllStringSubmatch(p.read("../docs/guides/live.md"), -1) {
		if b[1] == "console" {
			_, want, _ = strings.Cut(b[2], "\n")
		} else if words := strings.Fields(b[2]); words[0] == "//" || words[0] == "#" {
			p.write(words[1], b[2])
		}
	}
	if _, err := spawn.TypeScript(t.Context(), p.dir); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"node", "chat.mjs"}, {rig.Python(t), "chat.py"}, append(rig.Java(t, p.dir), "Chat")} {
		if got := run(t, p.dir, append(env, "PAWL_ENGINE="+t.TempDir()), command...); got != want {
			t.Errorf("%s prints\n%s\nand the guide says\n%s", command[0], got, want)
		}
	}
}
