package queuecmd

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// TestCopiesAreReadOnly: only a running host writes to the copies of a replicated
// queue, at the source and at a sink. Other entries in one copy could become part of
// the history of all hosts.
func TestCopiesAreReadOnly(t *testing.T) {
	file := twoHosts(t)
	one, two := serveQueue(t, "-c", file, "--host", "one"), serveQueue(t, "-c", file, "--host", "two")
	awaitWhole(t, file)
	one.end(t)
	two.end(t)
	f, err := config.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	q, _ := f.Queue("orders")
	for _, dir := range []string{f.Dir(q, 1), f.Dir(q, 2)} {
		path := filepath.Join(dir, "0000000001.cycle")
		before, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := inQueue(t, "an order\n", "append", dir); !errors.Is(err, queue.ErrCopy) {
			t.Errorf("append: %v", err)
		}
		if _, err := inQueue(t, "", "repair", dir); err == nil || !strings.Contains(err.Error(), "--last-copy") {
			t.Errorf("repair: %v", err)
		}
		if _, err := queue.SetAside(dir, queue.Config{}, 1, "a test"); !errors.Is(err, queue.ErrCopy) {
			t.Errorf("set aside: %v", err)
		}
		if after, err := os.ReadFile(path); err != nil || string(after) != string(before) {
			t.Errorf("the copy has changed: %v", err)
		}
		for _, args := range [][]string{{"verify"}, {"repair", "--dry-run"}, {"repair", "--last-copy"}} {
			if out, err := inQueue(t, "", append(args, dir)...); err != nil {
				t.Errorf("%v: %v\n%s", args, err, out)
			}
		}
	}
}
