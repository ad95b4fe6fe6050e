package store

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// poisoner is a logger that treats a fatal error as the engine does.
type poisoner struct{ guard *storefs.Guard }

func (poisoner) Infof(string, ...any)    {}
func (poisoner) Errorf(string, ...any)   {}
func (p poisoner) Fatalf(string, ...any) { p.guard.Poison() }

func openGuarded(files vfs.FS, inject func(errorfs.Op) error) (*Store, error) {
	g := storefs.NewGuard(files, "state", 0, inject)
	return Open(g, &pebble.Options{
		FS: g.FS(), DisableWAL: true, FormatMajorVersion: pebble.FormatValueSeparation, Logger: poisoner{g}, EventListener: g.Events(poisoner{g}),
	})
}

// A disk fails, or a leader loses its shelf, at each write of an opening. The opening returns, and loses nothing.
func TestOpenReturnsWhenWritesFail(t *testing.T) {
	for allowed, failed := int64(0), true; failed; allowed++ {
		files := vfs.NewMem()
		s, err := openGuarded(files, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(s.DB.Set([]byte("key"), []byte("value"), pebble.NoSync), s.Flush(), s.Close()); err != nil {
			t.Fatal(err)
		}
		var writes atomic.Int64
		watchdog := time.AfterFunc(time.Minute, func() { panic("the opening hangs") })
		s, err = openGuarded(files, func(op errorfs.Op) error {
			if op.Kind.ReadOrWrite() == errorfs.OpIsWrite && writes.Add(1) > allowed {
				return errorfs.ErrInjected
			}
			return nil
		})
		watchdog.Stop()
		if failed = err != nil; !failed {
			s.Close()
		} else if !errors.Is(err, errorfs.ErrInjected) {
			t.Errorf("after %d writes the error lacks its cause: %v", allowed, err)
		}
		if s, err = openGuarded(files, nil); err != nil {
			t.Fatalf("after %d writes: %v", allowed, err)
		}
		if value, err := s.Get([]byte("key"), Value); string(value) != "value" {
			t.Errorf("after %d writes: %q, %v", allowed, value, err)
		}
		s.Close()
	}
}
