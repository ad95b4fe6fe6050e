package house

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var readmeBlock = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")

// TestReadmeShowsTheExamples checks that each line of Go in the README is one of a program that it runs.
func TestReadmeShowsTheExamples(t *testing.T) {
	programs := read(t, "examples/hello/main.go") + read(t, "examples/refund/main.go")
	for _, b := range readmeBlock.FindAllStringSubmatch(read(t, "README.md"), -1) {
		for line := range strings.Lines(b[2]) {
			if b[1] == "go" && !strings.Contains(programs, strings.TrimSpace(line)) {
				t.Errorf("README.md has a line that the examples lack: %s", line)
			}
		}
	}
}

// TestReadmeCommands runs the commands whose output the README shows, in a checkout without data.
// The others run this test or take minutes, so it checks that .ci/run has them.
func TestReadmeCommands(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command, whose inputs the cache of test results does not see")
	}
	t.Parallel()
	checkout, ran := linkedCheckout(t), 0
	for _, b := range readmeBlock.FindAllStringSubmatch(read(t, "README.md"), -1) {
		switch b[1] {
		case "go", "mermaid":
		case "sh":
			for line := range strings.Lines(b[2]) {
				command, _, _ := strings.Cut(line, "#")
				if !strings.Contains(read(t, ".ci/run"), "\nstep "+strings.TrimSpace(command)+"\n") {
					t.Errorf(".ci/run does not run %s", command)
				}
			}
		case "console":
			for _, text := range strings.Split(b[2], "$ ")[1:] {
				command, want, _ := strings.Cut(text, "\n")
				words := strings.Fields(command)
				cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
				cmd.Dir, cmd.Stderr = checkout, t.Output()
				if out, err := cmd.Output(); err != nil || string(out) != want {
					t.Errorf("%s prints (%v)\n%s\nand README.md says\n%s", command, err, out, want)
				}
				ran++
			}
		default:
			t.Errorf("no test follows this block of README.md:\n%s", b[0])
		}
	}
	if ran == 0 {
		t.Error("README.md shows no output: has its form changed?")
	}
}

// linkedCheckout returns a directory with links to the sources of the module.
func linkedCheckout(t *testing.T) string {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(root)
	dir := t.TempDir()
	for _, e := range entries {
		if err == nil && e.Name() != "data" && e.Name() != ".git" {
			err = os.Symlink(filepath.Join(root, e.Name()), filepath.Join(dir, e.Name()))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../..", file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
