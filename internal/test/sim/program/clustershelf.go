package program

import (
	"context"
	"errors"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// Shelf implements leader.System.
func (p place) Shelf(context.Context) (shelf.Shelf, error) {
	return &mortalShelf{Shelf: p.servers[p.shard].shelf.Open(), p: p.process}, nil
}

// mortalShelf takes no writes of a dead process. With Program.SlowShelf the reads and writes of the store's tables
// take time. Virtual time stops while a goroutine waits for a mutex, and one is held for other files and while the
// store opens or closes its own log, so those take none.
type mortalShelf struct {
	shelf.Shelf
	p     *process
	kinds sync.Map // the extensions of the files, by id
}

func (s *mortalShelf) wait() {
	if s.p.c.w.p.SlowShelf && s.p.opened.Load() {
		time.Sleep(s.p.c.latency())
	}
}

func (s *mortalShelf) note(name, id string) {
	if name != "" && id != "" {
		s.kinds.Store(id, path.Ext(name))
	}
}

func (s *mortalShelf) is(id, extension string) bool {
	kind, _ := s.kinds.Load(id)
	return kind == extension
}

func (s *mortalShelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	s.p.opened.Store(false)
	files, err := s.Shelf.Take(ctx, tenure)
	for _, f := range files {
		s.note(f.Name, f.ID)
	}
	return files, err
}

func (s *mortalShelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if s.is(id, ".sst") || s.is(id, ".blob") {
		s.wait()
	}
	return s.Shelf.Read(ctx, id, off, n)
}

func (s *mortalShelf) Write(ctx context.Context, changes []shelf.Change) error {
	for _, c := range changes {
		s.note(c.Name, c.ID)
	}
	extends := func(extension string) bool {
		return slices.ContainsFunc(changes, func(c shelf.Change) bool { return c.Data != nil && s.is(c.ID, extension) })
	}
	if (extends(".sst") || extends(".blob")) && !extends(".log") {
		s.wait()
	}
	if s.p.dead.Load() {
		return errors.Join(errDied, shelf.ErrTaken)
	}
	return s.Shelf.Write(ctx, changes)
}
