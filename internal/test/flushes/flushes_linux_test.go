//go:build systems

package flushes_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// childVariable makes the test binary open the engine that the variable names.
const childVariable = "FLUSHES_ENGINE"

func TestMain(m *testing.M) {
	defer rig.Clean()
	m.Run()
}

var flushCall = regexp.MustCompile(`(?m)^\d+ +(fsync|fdatasync|msync)\(.*`)

// flushes runs a command in a directory, and returns the flushes of the command.
func flushes(t *testing.T, dir string, env []string, command ...string) []string {
	t.Helper()
	calls := filepath.Join(t.TempDir(), "calls")
	cmd := exec.CommandContext(t.Context(), "strace", append([]string{"-f", "-y", "-e", "trace=fsync,fdatasync,msync", "-o", calls}, command...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v (tools/needs installs strace)\n%s", command, err, out)
	}
	text, err := os.ReadFile(calls)
	if err != nil {
		t.Fatal(err)
	}
	return flushCall.FindAllString(string(text), -1)
}

func TestFirstStartAndCloseFlushLittle(t *testing.T) {
	const most = 21 // 5 commits, 4 for the journal's file, 6 for the empty store, and 6 at the close
	dir := t.TempDir()
	above := strings.Count(filepath.Join(dir, "data", "hello"), "/") // each directory above new data is flushed once
	if got := flushes(t, dir, nil, rig.Build(t, "github.com/pawl-go/pawl/examples/hello")); len(got) <= above || len(got) > most+above {
		t.Errorf("%d flushes, want up to %d, and %d for the directories above:\n%s", len(got), most, above, strings.Join(got, "\n"))
	}
}

func TestTemporaryEnginesFlushNothing(t *testing.T) {
	embed := []string{rig.Pawl(t), "embed", "--engine", "data"}
	test := []string{os.Args[0], "-test.run=TestChild"}
	for name, c := range map[string]struct {
		command     []string
		env         string
		isTemporary bool
	}{
		"an SDK's test":             {embed, "PAWL_EMBED_TEMPORARY=1", true},
		"an SDK's program":          {embed, "PAWL_EMBED_TEMPORARY=", false},
		"a Go test":                 {test, childVariable + "=local:DIR/data", true},
		"a Go test on project data": {test, childVariable + "=local:./data", false},
		"a Go benchmark":            {append(test, "-test.bench=."), childVariable + "=local:DIR/data", false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			got := flushes(t, dir, []string{strings.Replace(c.env, "DIR", dir, 1)}, c.command...)
			if _, err := os.Stat(filepath.Join(dir, "data", "journal")); err != nil || (len(got) == 0) != c.isTemporary {
				t.Errorf("the engine is temporary: %v; its journal: %v; its flushes:\n%s", c.isTemporary, err, strings.Join(got, "\n"))
			}
		})
	}
}

type counter struct{ count pawl.Value[int] }

func (c *counter) Add(ctx context.Context, n int) (int, error) {
	return c.count.Update(ctx, func(old int) int { return old + n }), nil
}

func TestChild(t *testing.T) {
	url := os.Getenv(childVariable)
	if url == "" {
		t.Skip("TestTemporaryEnginesFlushNothing runs this test")
	}
	for want := 1; want <= 2; want++ { // the second opening reads the data of the first
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "counter"})
		if err != nil {
			t.Fatal(err)
		}
		pawl.Register[counter](app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		got, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*counter]("a"), (*counter).Add, 1)
		if closed := app.Close(); got != want || err != nil || closed != nil {
			t.Fatalf("count %d, want %d; errors %v, %v", got, want, err, closed)
		}
	}
}
