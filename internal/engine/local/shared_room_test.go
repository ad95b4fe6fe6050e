package local

import (
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// On a full shelf any write of the store may wait, also that of its manifest, for which Pebble's metrics wait too.
func TestExpiredDataAreEstimatedWhileTheManifestWaits(t *testing.T) {
	w, f := newFaulty(t, "durability=process")
	w.join("c", "A")
	waits, room := make(chan struct{}), make(chan struct{})
	var once sync.Once
	f.store.Store(new(func(op errorfs.Op) error {
		if strings.Contains(op.Path, "MANIFEST") && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			once.Do(func() { close(waits) })
			<-room
		}
		return nil
	}))
	saved := make(chan error)
	go func() { saved <- w.e.Checkpoint() }()
	<-waits
	if _, _, err := w.e.st.Freed(&store.Unsaved{}); err != nil {
		t.Error(err)
	}
	close(room)
	if err := <-saved; err != nil {
		t.Error(err)
	}
}
