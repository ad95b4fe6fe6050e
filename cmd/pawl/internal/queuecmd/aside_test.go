package queuecmd

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/queue"
)

// TestAside: messages that SetAside, a repair or an Open after a crash have set aside are
// listed and printed, also when their cycle has been replaced.
func TestAside(t *testing.T) {
	for name, c := range map[string]struct {
		set  func(t *testing.T, dir string)
		want []string
	}{
		"part of a cycle": {func(t *testing.T, dir string) { setAside(t, dir, queue.NewIndex(1, 1)) }, []string{"two", "three"}},
		"a whole cycle":   {func(t *testing.T, dir string) { setAside(t, dir, queue.NewIndex(1, 0)) }, []string{"one", "two", "three"}},
		"torn":            {func(t *testing.T, dir string) { damage(t, dir, false) }, []string{"two", "three"}},
		"repair":          {func(t *testing.T, dir string) { damage(t, dir, true) }, []string{"two", "three"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if _, err := inQueue(t, "one\ntwo\nthree\n", "append", dir); err != nil {
				t.Fatal(err)
			}
			if out, err := inQueue(t, "", "aside", dir); err != nil || !strings.Contains(out, "nothing was set aside") {
				t.Fatalf("%v\n%s", err, out)
			}
			c.set(t, dir)
			if _, err := inQueue(t, "four\n", "append", dir); err != nil {
				t.Fatal(err)
			}
			out, err := inQueue(t, "", "aside", dir, "-o", "json")
			var found []queue.Aside
			if err != nil || json.Unmarshal([]byte(out), &found) != nil || len(found) == 0 {
				t.Fatalf("%v\n%s", err, out)
			}
			for _, a := range found {
				out, err := inQueue(t, "", "aside", dir, a.File, "--raw")
				if got := strings.Fields(out); err != nil || a.Messages != len(c.want) || strings.Join(got, " ") != strings.Join(c.want, " ") {
					t.Errorf("%s has %d messages: %v %q, want %q", a.File, a.Messages, err, got, c.want)
				}
				objects, err := inQueue(t, "", "aside", dir, a.File, "-o", "jsonl")
				if err != nil {
					t.Fatal(err)
				}
				if out, err := inQueue(t, objects, "append", "--objects", t.TempDir()); err != nil || !strings.Contains(out, "appended") {
					t.Errorf("append the printed objects: %v %s", err, out)
				}
			}
			if _, err := inQueue(t, "", "aside", dir, "torn-no"); !errors.Is(err, queue.ErrNotFound) {
				t.Errorf("a file that does not exist: %v", err)
			}
		})
	}
}

func setAside(t *testing.T, dir string, from queue.Index) {
	t.Helper()
	if _, err := queue.SetAside(dir, queue.Config{}, from, "a test"); err != nil {
		t.Fatal(err)
	}
}

// damage makes the header of the first message unreadable. For a repair, the stamp of
// closing remains: it proves that the message was flushed.
func damage(t *testing.T, dir string, repair bool) {
	t.Helper()
	path := filepath.Join(dir, "0000000001.cycle")
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[4096+12] ^= 1
	if !repair {
		clear(b[64:128]) // the stamp of closing
	}
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	if !repair {
		return
	}
	if out, err := inQueue(t, "", "repair", dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
