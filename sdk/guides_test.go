//go:build packages

package sdk

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestGuides runs the programs of guides. examples/tutorial runs those in Go.
func TestGuides(t *testing.T) {
	t.Parallel()
	t.Run("agent", func(t *testing.T) { runProgramsOfGuide(t, "agent", "agent", "") })
	t.Run("live", func(t *testing.T) { runProgramsOfGuide(t, "live", "replies", "Chat") })
	t.Run("cancel", func(t *testing.T) { runProgramsOfGuide(t, "cancel", "turns", "Chat") })
	t.Run("retries", func(t *testing.T) { runProgramsOfGuide(t, "retries", "billing", "Customer") })
	t.Run("many", func(t *testing.T) { runProgramsOfGuide(t, "many", "invoices", "Invoices") })
}

// TestComingFrom runs the programs of the page for users of other systems.
func TestComingFrom(t *testing.T) {
	t.Parallel()
	p := newProject(t, "venv/bin")
	p.env = append(p.env, sources(t)...)
	p.sh(rig.Python(t) + " -m venv --without-pip venv")
	if programs := p.followPage("../docs/coming-from.md"); programs != 4 {
		t.Errorf("the page has %d programs", programs)
	}
}

// runProgramsOfGuide runs a script in JavaScript and Python, and a class in Java, from a folder of examples/guides, and
// checks their output. Without a class it runs only the first.
func runProgramsOfGuide(t *testing.T, guide, script, class string) {
	t.Parallel()
	env, p, dir := sources(t), newProject(t, "bin"), "../examples/guides/"+guide+"/"
	want := p.read(dir + "output.txt")
	if _, err := spawn.TypeScript(t.Context(), p.dir); err != nil {
		t.Fatal(err)
	}
	p.copy(dir + script + ".mjs")
	commands := [][]string{{"node", script + ".mjs"}}
	if class != "" {
		p.copy(dir+script+".py", dir+class+".java")
		commands = append(commands, []string{rig.Python(t), script + ".py"}, append(rig.Java(t, p.dir), class))
	}
	for _, command := range commands {
		if got := run(t, p.dir, append(env, "PAWL_ENGINE="+t.TempDir()), command...); got != want {
			t.Errorf("%s prints\n%s\nand the guide says\n%s", command[0], got, want)
		}
	}
}

// TestSnippets runs the code from which the guides cut their snippets. Package examples/manual runs that in Go.
func TestSnippets(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(rig.Root(t), "examples", "manual")
	prints := func(t *testing.T, p *project, command ...string) {
		got := run(t, p.dir, append(sources(t), "PAWL_ENGINE="+t.TempDir()), command...)
		if diff := cmp.Diff(p.read(dir+"/output.txt"), got); diff != "" {
			t.Error(diff)
		}
	}
	inParallel(t, "typescript", func(t *testing.T) {
		p := newProject(t, "bin")
		sdk, err := spawn.TypeScript(t.Context(), p.dir)
		if err != nil {
			t.Fatal(err)
		}
		p.write("package.json", `{"type": "module"}`)
		p.sh("cp " + dir + "/typescript/*.ts . && " + sdk + "/node_modules/.bin/tsc --strict --skipLibCheck --module nodenext --target es2026 " +
			"--typeRoots " + sdk + "/node_modules/@types --types node *.ts")
		prints(t, p, "node", "main.js")
	})
	inParallel(t, "python", func(t *testing.T) { prints(t, newProject(t, "bin"), rig.Python(t), dir+"/python/play_all.py") })
	inParallel(t, "java", func(t *testing.T) {
		prints(t, newProject(t, "bin"), append(rig.Java(t, dir+"/java"), "manual.Manual")...)
	})
}
