package queue

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// copyPieces copies the current files of a queue, with the front of the first cycle replaced
// by an earlier copy.
func copyPieces(t *testing.T, dir string, early []byte) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(copied, cycleName(1))
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	copy(b, early)
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return copied
}

// TestCopiedWhileInUse: a copy that was made piece by piece, while entries were appended and
// flushed, opens with all entries that existed when it was begun. In the original files the
// same hole is damage.
func TestCopiedWhileInUse(t *testing.T) {
	platform.SkipUnderWine(t, "gives the time of the last write as the time of creation, so each file looks like a copy")
	for name, after := range map[string]int{"one cycle": 3, "more cycles": 40} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			q := mustOpen(t, dir, small())
			flushed := func(n int) (last Index) {
				for range n {
					last = mustAppend(t, q, strings.Repeat("x", 3000))
					if err := q.WaitDurable(t.Context(), last); err != nil {
						t.Fatal(err)
					}
				}
				return last
			}
			before := flushed(3)
			early, err := os.ReadFile(filepath.Join(dir, cycleName(1)))
			if err != nil {
				t.Fatal(err)
			}
			flushed(after)
			hole := dataStart + 3*int(entrySize(3000))
			q.prep.mu.Lock() // os.CopyFS fails if the helper renames a file meanwhile
			copied := copyPieces(t, dir, early[:hole+pageSize/2])
			q.prep.mu.Unlock()
			if r, err := Verify(copied, CheckOptions{}); err != nil || r.Damaged() {
				t.Errorf("verify: %+v %v", r.Problems, err)
			}
			c := mustOpen(t, copied, small())
			if c.Last() != before || c.Recovered() == nil {
				t.Errorf("the copy ends with %s, not %s; %+v", c.Last(), before, c.Recovered())
			}
			mustAppend(t, c, "the copy goes on")
			mustClose(t, c)
			c = mustOpen(t, copied, small())
			if is, _ := all(t, c, 0); len(is) != 4 {
				t.Errorf("the copy has %d entries", len(is))
			}
			mustClose(t, c)
			mustClose(t, q)
			path := filepath.Join(dir, cycleName(1))
			f, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := f.WriteAt(make([]byte, stampOffset), stampOffset); err != nil { // as if the queue had not been closed
				t.Fatal(err)
			}
			if _, err := f.WriteAt(bytes.Repeat([]byte{0}, pageSize/2), int64(hole)); err != nil {
				t.Fatal(err)
			}
			if err := f.Close(); err != nil {
				t.Fatal(err)
			}
			if _, err := Open(dir, small()); !errors.As(err, new(*CorruptError)) {
				t.Errorf("a hole in the file itself: %v", err)
			}
		})
	}
}
