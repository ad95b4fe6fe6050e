package rig

import (
	"os/exec"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Child is a spawn.Child of a test, which fails where the process does. It is killed at the
// end of the test.
type Child struct {
	*spawn.Child
	t testing.TB
}

// Again starts the test binary again, in a role that its TestMain gives to spawn.Main.
func Again(t testing.TB, role string, args ...string) *Child {
	t.Helper()
	return StartChild(t, spawn.Command(t.Context(), role, args...))
}

// StartChild starts a command as a child.
func StartChild(t testing.TB, cmd *exec.Cmd) *Child {
	t.Helper()
	p, err := spawn.StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return &Child{p, t}
}

// Line waits for the next line.
func (c *Child) Line() string {
	c.t.Helper()
	line, ok := c.Next()
	if !ok {
		c.t.Fatalf("the child has ended: %v", c.Wait())
	}
	return line
}

// Says waits for the next line, which must be this one.
func (c *Child) Says(want string) {
	c.t.Helper()
	if line := c.Line(); line != want {
		c.t.Fatalf("the child says %q, want %q", line, want)
	}
}
