package storefs

import (
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
)

const (
	ballastName = "ballast"
	// leastRoom is free space without which no checkpoint is begun.
	leastRoom = 16 << 20
)

// Guard stands between the store and the file system. The store ends the process when an
// essential write fails; here it fails the engine, and from then on nothing is written,
// renamed or removed any more.
type Guard struct {
	inner vfs.FS
	Dir   string
	// OnDamage is called when a read meets damage, with any lock held. Set it before Open.
	OnDamage func(*Damage)

	reserve  int64 // size of the ballast
	poisoned atomic.Bool
	inject   func(errorfs.Op) error
	pace     pace.Pacer
	logger   pebble.Logger // of the options of Open; its Fatalf fails the engine

	flushed   atomic.Pointer[error]  // how the last flush ended
	unflushed atomic.Pointer[error]  // why one has failed
	rests     atomic.Bool            // something has failed: the next file waits
	manifest  atomic.Pointer[string] // the path of the file without which there is no store

	rewrite atomic.Pointer[rewrite] // nil while no blob file is rewritten

	writing sync.Map // has each *trackedFile that is open as a key

	opening atomic.Bool           // Open has not returned
	hidden  atomic.Pointer[error] // the first error that Open has hidden from Pebble
}

// NewGuard returns the guard of a store in dir, which holds back ballast bytes of the disk. Tests
// inject errors; inject is nil otherwise.
func NewGuard(files vfs.FS, dir string, ballast int64, inject func(errorfs.Op) error) *Guard {
	return &Guard{inner: files, Dir: dir, reserve: ballast, inject: inject}
}

// Poison makes every later write fail.
func (g *Guard) Poison() { g.poisoned.Store(true) }

// Healthy returns ErrPoisoned once the store takes nothing any more.
func (g *Guard) Healthy() error {
	if g.poisoned.Load() {
		return ErrPoisoned
	}
	return nil
}

// BeginFlush forgets the errors of earlier flushes.
func (g *Guard) BeginFlush() { g.unflushed.Store(nil) }

// FlushError returns why a flush has failed since BeginFlush, or nil.
func (g *Guard) FlushError() error {
	if err := g.unflushed.Load(); err != nil {
		return *err
	}
	return nil
}

// HasRoom reports whether the free space suffices for the smallest checkpoint.
func (g *Guard) HasRoom() (bool, error) {
	du, err := g.inner.GetDiskUsage(g.Dir)
	return err == nil && du.AvailBytes >= leastRoom, err
}

// ErrPoisoned is the error of every write after Poison.
var ErrPoisoned = errors.New("the store failed, so nothing more is written")

// restAfterError is how long the store waits before it repeats a failed operation. It would
// do so at once, for ever.
const restAfterError = 100 * time.Millisecond

// Events are those of the store that the engine hears of; they are called with the
// store's lock held.
func (g *Guard) Events(logger pebble.Logger) *pebble.EventListener {
	return &pebble.EventListener{
		// A flush that had nothing to write ends with an error too, but not with one of the
		// background.
		FlushEnd: func(i pebble.FlushInfo) { g.flushed.Store(&i.Err) },
		BackgroundError: func(err error) {
			if of := g.flushed.Load(); of != nil && errors.Is(err, *of) {
				g.unflushed.Store(&err)
			}
			g.rests.Store(true)
			logger.Errorf("%v", err)
		},
		DataCorruption: func(i pebble.DataCorruptionInfo) { _ = g.found(i.Path, i.Details.Error()) }, // Pebble returns the error
		ManifestCreated: func(i pebble.ManifestCreateInfo) {
			if i.Err == nil {
				g.manifest.Store(&i.Path)
			}
		},
	}
}

// Gone reports whether the files of the store were deleted or moved: it would continue with
// those that it has open, and the next opening would find nothing.
func (g *Guard) Gone() bool {
	name := g.manifest.Load()
	if name == nil {
		return false
	}
	_, err := g.inner.Stat(*name)
	return errors.Is(err, fs.ErrNotExist)
}

// MaybeError implements errorfs.Injector.
func (g *Guard) MaybeError(op errorfs.Op) error {
	if op.Kind == errorfs.OpCreate && g.rests.Swap(false) {
		time.Sleep(restAfterError)
	}
	if g.poisoned.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
		return ErrPoisoned
	}
	if op.Kind == errorfs.OpFileWrite { // of a flush or a compaction
		g.pace.Step()
	}
	if g.inject != nil {
		return g.inject(op)
	}
	return nil
}

// String implements errorfs.Injector.
func (g *Guard) String() string { return "guard" }

// FS returns the file system for the store.
func (g *Guard) FS() vfs.FS {
	return manifestFS{blobFS{errorfs.Wrap(vfs.OnDiskFull(checkedFS{g.inner, g}, g.giveUpBallast), g), g}, g}
}

// Files returns the file system below the guard.
func (g *Guard) Files() vfs.FS { return g.inner }

func (g *Guard) ballast() string { return g.inner.PathJoin(g.Dir, ballastName) }

func (g *Guard) giveUpBallast() {
	_ = g.inner.Remove(g.ballast()) // if it is gone there is nothing to give up
}

// RoomFor reports whether there is room for a checkpoint of n bytes at most,
// and holds space back again after it was given up.
func (g *Guard) RoomFor(n int64) error {
	du, err := g.inner.GetDiskUsage(g.Dir)
	if err != nil {
		return fmt.Errorf("look for space: %w", err)
	}
	if need := uint64(max(leastRoom, n)); du.AvailBytes < need {
		return fmt.Errorf("the disk is almost full: %d bytes are free, and a checkpoint needs %d; free some space, because the journal grows until a checkpoint succeeds", du.AvailBytes, need)
	}
	return g.holdBack()
}

// holdBack makes the ballast if it is not there: room for a write of the
// store's that must not fail. It needs no flush: a write reserves the room, and a ballast that a power cut has shortened is made again.
func (g *Guard) holdBack() error {
	if st, err := g.inner.Stat(g.ballast()); err == nil && st.Size() == g.reserve {
		return nil
	}
	f, err := g.inner.Create(g.ballast(), vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("hold space back: %w", err)
	}
	zeros := make([]byte, min(1<<20, g.reserve))
	for left := g.reserve; left > 0 && err == nil; left -= int64(len(zeros)) {
		_, err = f.Write(zeros[:min(left, int64(len(zeros)))])
	}
	if err = errors.Join(err, f.Close()); err != nil {
		g.giveUpBallast()
		return fmt.Errorf("hold space back: %w", err)
	}
	return nil
}
