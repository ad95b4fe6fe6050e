// Package shelffs is the file system of a store whose files are on a shelf (package shelf).
// This package is part of Pawl's machinery, and not meant for applications.
//
// A write becomes visible in this process at once. It is on the shelf, with all that was done before it,
// when any file is synced: so the shelf always holds a state that a disk could hold after a power cut at
// some moment.
package shelffs

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/engine/shelf"
)

// FS implements vfs.FS for one tenure.
type FS struct {
	shelf  shelf.Shelf
	life   context.Context
	stop   context.CancelFunc
	tenure uint64
	broken chan struct{} // closed when err is set

	misses  atomic.Uint64
	pages   *pages
	writing chan struct{} // one slot, filled during a write of the chain; a wait for a mutex would stop virtual time
	mu      sync.Mutex
	names   map[string]*file
	files   map[string]*file // by id
	written time.Time
	ids     uint64
	pending []shelf.Change
	err     error // why nothing is written any more
}

// chunk is written at once at most, and no later than when so much waits.
const chunk = 1 << 20

// Open takes the shelf for a tenure. The file system keeps up to cache bytes of its files in memory.
func Open(ctx context.Context, s shelf.Shelf, tenure uint64, cache int64) (*FS, error) {
	files, err := s.Take(ctx, tenure)
	if err != nil {
		return nil, err
	}
	x := &FS{shelf: s, tenure: tenure, broken: make(chan struct{}), names: map[string]*file{}, files: map[string]*file{}}
	x.pages, x.writing = newPages(s, cache), make(chan struct{}, 1)
	x.life, x.stop = context.WithCancel(context.Background())
	for _, f := range files {
		x.names[f.Name] = &file{id: f.ID, saved: f.Size}
		x.files[f.ID] = x.names[f.Name]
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

// Written returns the time at which the shelf last completed a write.
func (x *FS) Written() time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.written
}

// Stop ends all waits for the shelf. Files can not be read or written any more.
func (x *FS) Stop() { x.stop() }

// file is the content that a name refers to.
type file struct {
	id    string
	saved int64  // bytes that are on the shelf
	tail  []byte // the bytes behind them
}

func (f *file) size() int64 { return f.saved + int64(len(f.tail)) }

// change notes changes, to be written with the next sync. mu is held.
func (x *FS) change(changes ...shelf.Change) { x.pending = append(x.pending, changes...) }

// Show updates the readable copy of the state, in the chain of the writes. Calls must not overlap.
func (x *FS) Show(c *shelf.Cells) error {
	x.mu.Lock()
	x.change(shelf.Change{Cells: c})
	x.mu.Unlock()
	return x.flush()
}

// flush writes all that was done so far.
func (x *FS) flush() error {
	x.writing <- struct{}{}
	defer func() { <-x.writing }()
	for {
		x.mu.Lock()
		changes, err := x.next(), x.err
		x.mu.Unlock()
		if len(changes) == 0 || err != nil {
			return err
		}
		if err := x.write(changes); err != nil {
			return err
		}
	}
}

// next takes changes of a chunk at most, the first aside. mu is held.
func (x *FS) next() []shelf.Change {
	n, size := 0, 0
	for n < len(x.pending) && (n == 0 || size+len(x.pending[n].Data) <= chunk) {
		size += len(x.pending[n].Data)
		n++
	}
	changes := slices.Clone(x.pending[:n])
	x.pending = slices.Delete(x.pending, 0, n)
	return changes
}

func (x *FS) write(changes []shelf.Change) error {
	if err := x.shelf.Write(x.life, changes); err != nil {
		return x.fail(err)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.written = time.Now()
	for _, c := range changes {
		if f := x.files[c.ID]; c.Data != nil && f != nil {
			f.saved += int64(len(c.Data))
			if f.tail = f.tail[len(c.Data):]; len(f.tail) == 0 {
				f.tail = nil
			}
		}
	}
	return nil
}

// fail breaks the file system, and returns err after Stop. The owner has ended the engine by then, so no
// request fails because of a shelf that the next keeper can read.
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
