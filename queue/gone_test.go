package queue

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// TestFilesAreGone: a queue whose files are deleted or moved rejects appends, with any durability.
func TestFilesAreGone(t *testing.T) {
	for name, take := range map[string]func(above, dir string) error{
		"directory deleted":  func(_, dir string) error { return os.RemoveAll(dir) },
		"directory moved":    func(_, dir string) error { return os.Rename(dir, dir+".old") },
		"one above it moved": func(above, _ string) error { return os.Rename(above, above+".old") },
		"another in its place": func(_, dir string) error {
			return errors.Join(os.Rename(dir, dir+".old"), os.CopyFS(dir, os.DirFS(dir+".old")))
		},
		"cycle deleted": func(_, dir string) error { return os.Remove(filepath.Join(dir, cycleName(1))) },
	} {
		for _, durability := range []Durability{Process, Disk, EveryAppend} {
			t.Run(name+" "+durability.String(), func(t *testing.T) {
				t.Parallel()
				if name != "cycle deleted" {
					platform.SkipOnWindows(t, "neither moves nor deletes a directory that has an open lock file")
				}
				platform.SkipUnderWine(t, "keeps the name of a deleted file while the file is open")
				above := filepath.Join(t.TempDir(), "above")
				dir := filepath.Join(above, "q")
				cfg := small()
				cfg.Durability = durability
				q := mustOpen(t, dir, cfg)
				mustAppend(t, q, "a")
				if err := take(above, dir); err != nil {
					t.Fatal(err)
				}
				<-q.Over()
				_, err := q.Append([]byte("b"))
				if !errors.Is(err, ErrGone) || !strings.Contains(err.Error(), dir) {
					t.Errorf("append: %v", err)
				}
				if err := q.WaitDurable(t.Context(), q.Last()); !errors.Is(err, ErrGone) {
					t.Errorf("wait: %v", err)
				}
				if err := q.Close(); !errors.Is(err, ErrGone) {
					t.Errorf("close: %v", err)
				}
			})
		}
	}
}

// TestReaderWhoseFilesAreGone: a tailer in a directory that was moved returns an error,
// and commits nothing.
func TestReaderWhoseFilesAreGone(t *testing.T) {
	platform.SkipOnWindows(t, "does not move a directory that has an open file")
	dir := filepath.Join(t.TempDir(), "q")
	q := mustOpen(t, dir, small())
	mustAppend(t, q, "a")
	mustClose(t, q)
	r, err := OpenReader(dir, Config{Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	n := mustNamed(t, r, "worker", PositionOptions{})
	defer func() { _ = n.Close() }()
	mustNext(t, n, "a")
	if err := os.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	if _, _, err := n.Next(t.Context()); !errors.Is(err, ErrGone) {
		t.Errorf("next: %v", err)
	}
	if err := n.Commit(); !errors.Is(err, ErrGone) {
		t.Errorf("commit: %v", err)
	}
}
