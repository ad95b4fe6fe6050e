// Package memshelf has a shelf in memory, for tests and simulations: it falls back on demand.
package memshelf

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// Disk holds the files. Each process opens a Shelf on it.
type Disk struct {
	// IsAsSafeAsLog is the answer of its shelves. Set it before Open. FallBack may then lose large values.
	IsAsSafeAsLog bool

	mu      sync.Mutex
	moments []moment // the newest one last
}

// moment is all that the disk holds at a time. It is not changed afterwards.
type moment struct {
	tenure, n uint64
	names     map[string]string
	files     map[string][]byte
}

// NewDisk returns an empty one.
func NewDisk() *Disk { return &Disk{moments: []moment{{}}} }

// Clone returns a disk with the files that d has now.
func (d *Disk) Clone() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &Disk{IsAsSafeAsLog: d.IsAsSafeAsLog, moments: []moment{d.now()}}
}

// Open returns the shelf of one more process.
func (d *Disk) Open() *Shelf { return &Shelf{d: d} }

// kept is the number of moments to which the disk can fall back.
const kept = 64

// FallBack undoes the newest writes.
func (d *Disk) FallBack(writes int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.moments = d.moments[:max(1, len(d.moments)-writes)]
}

func (d *Disk) now() moment { return d.moments[len(d.moments)-1] }

func (d *Disk) add(m moment) {
	if len(d.moments) == kept {
		d.moments = slices.Delete(d.moments, 0, 1)
	}
	d.moments = append(d.moments, m)
}

// Shelf implements shelf.Shelf for one process.
type Shelf struct {
	d         *Disk
	tenure, n uint64
}

// Take implements shelf.Shelf.
func (s *Shelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	s.d.mu.Lock()
	m := s.d.now()
	if m.tenure > tenure {
		s.d.mu.Unlock()
		return nil, shelf.ErrTaken
	}
	m.tenure, m.n = tenure, 0
	s.tenure, s.n = tenure, 0
	s.d.add(m)
	s.d.mu.Unlock()
	return s.Files(ctx)
}

// Files implements shelf.Shelf.
func (s *Shelf) Files(context.Context) (files []shelf.File, err error) {
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	m := s.d.now()
	for name, id := range m.names {
		files = append(files, shelf.File{Name: name, ID: id, Size: int64(len(m.files[id]))})
	}
	return files, nil
}

// Read implements shelf.Shelf.
func (s *Shelf) Read(_ context.Context, id string, off int64, n int) ([]byte, error) {
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	b := s.d.now().files[id]
	b = b[min(off, int64(len(b))):]
	return slices.Clone(b[:min(n, len(b))]), nil
}

// Write implements shelf.Shelf.
func (s *Shelf) Write(_ context.Context, changes []shelf.Change) error {
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	m := s.d.now()
	switch {
	case m.tenure > s.tenure:
		return shelf.ErrTaken
	case m.tenure != s.tenure || m.n < s.n:
		return shelf.ErrFellBack
	case m.n > s.n: // a repeated call
		s.n++
		return nil
	}
	m.n++
	m.names, m.files = maps.Clone(m.names), maps.Clone(m.files)
	if m.names == nil {
		m.names, m.files = map[string]string{}, map[string][]byte{}
	}
	for _, c := range changes {
		switch {
		case c.Data != nil:
			m.files[c.ID] = slices.Concat(m.files[c.ID], c.Data)
		case c.ID == "":
			delete(m.names, c.Name)
		case c.Name == "":
			delete(m.files, c.ID)
		default:
			m.names[c.Name] = c.ID
		}
	}
	s.d.add(m)
	s.n++
	return nil
}

// ShowsFields implements shelf.Shelf.
func (s *Shelf) ShowsFields() bool { return false }

// IsAsSafeAsLog implements shelf.Shelf.
func (s *Shelf) IsAsSafeAsLog() bool { return s.d.IsAsSafeAsLog }

// Room implements shelf.Shelf.
func (s *Shelf) Room(context.Context) int64 { return math.MaxInt64 }

// Close implements shelf.Shelf.
func (s *Shelf) Close() error { return nil }
