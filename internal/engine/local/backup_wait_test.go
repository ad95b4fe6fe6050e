package local

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The disk fills during a checkpoint that is larger than the store's buffers. The store then waits for space.
func TestBackupBehindAStalledCheckpoint(t *testing.T) {
	t.Parallel()
	w, f := newFaulty(t, "durability=process&checkpoint=1GiB")
	s, _ := w.join("c", "A")
	for i := range 4 * savedAtOnce {
		if err := s.Operator().Write(t.Context(), engine.Actor{Type: "A", ID: fmt.Sprint(i)}, []engine.Write{put("n", strings.Repeat("x", 12_000))}); err != nil {
			t.Fatal(err)
		}
	}
	failing := make(chan struct{}, 1)
	full := func(op errorfs.Op) error {
		if op.Kind != errorfs.OpCreate || !strings.HasSuffix(op.Path, ".sst") {
			return nil
		}
		select {
		case failing <- struct{}{}:
		default:
		}
		return syscall.ENOSPC
	}
	f.store.Store(&full)
	saved := make(chan error, 1)
	go func() { saved <- w.e.checkpoint() }()
	<-failing
	err := w.e.Export(t.Context(), func([]byte) error { return nil })
	f.store.Store(nil)
	<-saved
	if !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("the backup ends with %v", err)
	}
	w.export()
}
