package queue

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// nobody is a user without any right of its own.
const nobody = 65534

// TestReadOnlyProcessWritesNothing: a process without the right to write reads a
// queue that was never closed, a torn tail and a position included. Every name,
// length, time of change and hash is the same afterwards.
func TestReadOnlyProcessWritesNothing(t *testing.T) {
	live := t.TempDir()
	q := mustOpen(t, live, small())
	for k := range 100 {
		mustAppend(t, q, content(k))
	}
	n := mustNamed(t, q, "p", PositionOptions{HoldBack: true})
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	dir := image(t, live)
	copyFile(t, filepath.Join(live, "p"+positionSuffix), filepath.Join(dir, "p"+positionSuffix))
	for name := range hashes(t, dir) {
		if err := os.Chmod(filepath.Join(dir, name), 0o444); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(dir, 0o555); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(dir, 0o755) })
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}
	before := hashes(t, dir)
	cmd := spawn.Command(t.Context(), "read", dir)
	cmd.Path = "/proc/self/exe" // the other user may not see the directory of the program
	if os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil || strings.TrimSpace(string(out)) != "100" {
		t.Fatalf("the process says %q, %v", out, err)
	}
	after := hashes(t, dir)
	if len(after) != len(before) {
		t.Fatalf("%d files before, %d after", len(before), len(after))
	}
	for name, was := range before {
		if after[name] != was {
			t.Errorf("file %s has changed: %s, %s", name, was, after[name])
		}
	}
}
