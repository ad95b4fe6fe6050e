//go:build packages

package sdk

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// TestGuides runs the programs of guides. examples/tutorial runs those in Go.
func TestGuides(t *testing.T) {
	t.Run("live", func(t *testing.T) { followGuide(t, "live", "chat", "Chat") })
	t.Run("cancel", func(t *testing.T) { followGuide(t, "cancel", "chat", "Chat") })
	t.Run("retries", func(t *testing.T) { followGuide(t, "retries", "billing", "Customer") })
	t.Run("agents", func(t *testing.T) { followGuide(t, "agents", "agent", "") })
	t.Run("many", func(t *testing.T) { followGuide(t, "many", "invoices", "Invoices") })
}

// followGuide runs a guide's script in JavaScript and Python, and its class in Java. Each must print what the guide says.
// A guide without a class has only the first.
func followGuide(t *testing.T, guide, script, class string) {
	t.Parallel()
	env, p := sources(t), newProject(t, "bin")
	var want string
	for _, b := range block.FindAllStringSubmatch(p.read("../docs/guides/"+guide+".md"), -1) {
		if b[1] == "console" {
			_, want, _ = strings.Cut(b[2], "\n")
		} else if words := strings.Fields(b[2]); words[0] == "//" || words[0] == "#" {
			p.write(words[1], b[2])
		}
	}
	if _, err := spawn.TypeScript(t.Context(), p.dir); err != nil {
		t.Fatal(err)
	}
	commands := [][]string{{"node", script + ".mjs"}}
	if class != "" {
		commands = append(commands, []string{rig.Python(t), script + ".py"}, append(rig.Java(t, p.dir), class))
	}
	for _, command := range commands {
		if got := run(t, p.dir, append(env, "PAWL_ENGINE="+t.TempDir()), command...); got != want {
			t.Errorf("%s prints\n%s\nand the guide says\n%s", command[0], got, want)
		}
	}
}
