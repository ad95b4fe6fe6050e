//go:build !plainfiles

package local

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// Only the lock of Linux names its holder when its file is deleted.
func TestLockNamesItsHolder(t *testing.T) {
	w := prepareWorld(t, "cycle=64KiB")
	q, err := queue.Open(filepath.Join(w.dir, "journal"), queue.Config{CycleBytes: 64 << 10})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		_, err = engine.Open(t.Context(), w.url, w.opts)
		if locked, ok := errors.AsType[*queue.LockedError](err); !ok || locked.Holder.PID != os.Getpid() {
			t.Errorf("%v", err)
		}
		if err := os.Remove(filepath.Join(w.dir, "journal", "lock")); err != nil { // it looks like a left-over
			t.Fatal(err)
		}
	}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	w.open()
	if err := w.h.Close(); err != nil {
		t.Fatal(err)
	}
}
