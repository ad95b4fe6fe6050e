// Package shelffs is the file system of a store whose files are on a shelf (package shelf).
//
// A write becomes visible in this process at once. It is on the shelf, with all that was done before it,
// when any file is synced: so the shelf always holds a state that a disk could hold after a power cut at
// some moment. Only the removal of a file of the store may come later (trash.go).
package shelffs

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// FS implements vfs.FS for one tenure.
type FS struct {
	shelf  shelf.Shelf
	life   context.Context
	stop   context.CancelFunc
	tenure uint64
	broken chan struct{} // closed when err is set

	misses  atomic.Uint64
	missed  func(file string, offset int64, bytes int)
	pages   *pages        // of the files that the store does not cache
	ahead   *pages        // of its tables and blob files, from Prefetch until they are read
	writing chan struct{} // one slot, filled during a write of the chain; a wait for a mutex would stop virtual time
	mu      sync.Mutex
	names   map[string]*file
	written time.Time
	ids     uint64
	pending []step
	trash   trash
	err     error // why nothing is written any more
}

// chunk is written at once at most, and no later than when so much waits.
const chunk = 1 << 20

// aheadShare divides the size of the cache into the further room for pages that are read ahead.
const aheadShare = 4

// Open takes the shelf for a tenure. The file system keeps up to cache bytes of its files in memory, beside the pages
// that are prefetched and not read yet.
func Open(ctx context.Context, s shelf.Shelf, tenure uint64, cache int64) (*FS, error) {
	files, err := s.Take(ctx, tenure)
	if err != nil {
		return nil, err
	}
	x := &FS{shelf: s, tenure: tenure, broken: make(chan struct{}), names: map[string]*file{}}
	x.pages, x.ahead = newPages(s, cache), newPages(s, cache/aheadShare)
	x.writing, x.missed = make(chan struct{}, 1), func(string, int64, int) {}
	x.life, x.stop = context.WithCancel(context.Background())
	for _, f := range files {
		x.names[f.Name] = &file{id: f.ID, saved: f.Size}
	}
	return x, nil
}

// Broken is closed when the shelf takes nothing more from this tenure. Err says why. The owner then calls Stop.
func (x *FS) Broken() <-chan struct{} { return x.broken }

// Err returns why the shelf takes nothing more.
func (x *FS) Err() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.err
}

// Misses counts the reads that had to wait for the shelf, without those of Prefetch.
func (x *FS) Misses() uint64 { return x.misses.Load() }

// WatchBlocks has missed called for each block of a table or a blob file that is read alone. Call it before the first read.
func (x *FS) WatchBlocks(missed func(file string, offset int64, bytes int)) { x.missed = missed }

// Written returns the time at which the shelf last completed a write.
func (x *FS) Written() time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.written
}

// Stop ends all waits for the shelf. Files can not be read or written any more.
func (x *FS) Stop() {
	x.stop()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.trash.timer != nil {
		x.trash.timer.Stop()
	}
}

// step is a change that waits for the next sync. A piece, if there is one, has the data of the change.
type step struct {
	shelf.Change
	piece *piece
}

// change notes a change, to be written with the next sync. mu is held.
func (x *FS) change(c shelf.Change) { x.pending = append(x.pending, step{Change: c}) }

// Show updates the readable copy of the state, in the chain of the writes. Calls must not overlap.
func (x *FS) Show(c *shelf.Fields) error {
	x.mu.Lock()
	x.change(shelf.Change{Fields: c})
	x.mu.Unlock()
	return x.flush()
}

// flush writes all that was done so far.
func (x *FS) flush() error {
	x.writing <- struct{}{}
	defer func() { <-x.writing }()
	for {
		x.mu.Lock()
		steps, err := x.next(), x.err
		x.mu.Unlock()
		if len(steps) == 0 || err != nil {
			return err
		}
		if err := x.write(steps); err != nil {
			return err
		}
	}
}

// next takes changes of a chunk at most, and some trash with them. mu is held.
func (x *FS) next() (steps []step) {
	size := 0
	for _, s := range x.pending {
		if s.piece != nil {
			if size += len(s.piece.data); size > chunk {
				break
			}
			s.Data, s.piece.isTaken = s.piece.data, true
		}
		steps = append(steps, s)
	}
	x.pending = slices.Delete(x.pending, 0, len(steps))
	if steps == nil {
		return nil
	}
	return append(steps, x.trash.take()...)
}

func (x *FS) write(steps []step) error {
	changes := make([]shelf.Change, len(steps))
	for i := range steps {
		changes[i] = steps[i].Change
	}
	if err := x.shelf.Write(x.life, changes); err != nil {
		return x.fail(err)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.written = time.Now()
	for _, s := range steps {
		if s.piece != nil {
			s.piece.file.saveFirstPiece()
		}
	}
	return nil
}

// fail breaks the file system, and returns err after Stop. The owner has ended the engine by then, so no
// request fails because of a shelf that the next leader can read.
func (x *FS) fail(err error) error {
	x.mu.Lock()
	if x.err == nil {
		x.err = err
		close(x.broken)
	}
	x.mu.Unlock()
	<-x.life.Done()
	return err
}
