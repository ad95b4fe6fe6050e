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
	t.Run("agents", func(t *testing.T) { followGuide(t, "agents", "agent", "") })
	t.Run("live", func(t *testing.T) { runProgramsOfGuide(t, "live", "replies", "Chat") })
	t.Run("cancel", func(t *testing.T) { runProgramsOfGuide(t, "cancel", "turns", "Chat") })
	t.Run("retries", func(t *testing.T) { runProgramsOfGuide(t, "retries", "billing", "Customer") })
	t.Run("many", func(t *testing.T) { runProgramsOfGuide(t, "many", "invoices", "Invoices") })
}

// runProgramsOfGuide runs the programs in a folder of examples/guides.
func runProgramsOfGuide(t *testing.T, guide, script, class string) {
	t.Parallel()
	p, dir := newProject(t, "bin"), "../examples/guides/"+guide+"/"
	for _, file := range []string{script + ".mjs", script + ".py", class + ".java"} {
		p.write(file, p.read(dir+file))
	}
	allPrint(t, p, script, class, p.read(dir+"output.txt"))
}

// followGuide runs the programs in the text of a guide.
func followGuide(t *testing.T, guide, script, class string) {
	t.Parallel()
	p := newProject(t, "bin")
	var want string
	for _, b := range block.FindAllStringSubmatch(p.read("../docs/guides/"+guide+".md"), -1) {
		if b[1] == "console" {
			_, want, _ = strings.Cut(b[2], "\n")
		} else if words := strings.Fields(b[2]); words[0] == "//" || words[0] == "#" {
			p.write(words[1], b[2])
		}
	}
	allPrint(t, p, script, class, want)
}

// allPrint runs a script in JavaScript and Python, and a class in Java, and checks their output. Without a class it runs only the first.
func allPrint(t *testing.T, p *project, script, class, want string) {
	env := sources(t)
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
