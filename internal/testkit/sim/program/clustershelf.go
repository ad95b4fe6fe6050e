package program

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine/shelf"
)

// Shelf implements keeper.System.
func (p *process) Shelf(context.Context) (shelf.Shelf, error) {
	return &mortalShelf{Shelf: p.c.shelf.Open(), p: p}, nil
}

// mortalShelf takes no writes of a dead process. With Program.SlowShelf its writes and its reads of the store's tables
// take time. Virtual time stops while a goroutine waits for a mutex, and the other reads and the opening of the store
// hold one, so these take none.
type mortalShelf struct {
	shelf.Shelf
	p      *process
	tables sync.Map // its keys are the ids of the store's tables
}

func (s *mortalShelf) wait() {
	if s.p.c.w.p.SlowShelf && s.p.opened.Load() {
		time.Sleep(s.p.c.latency())
	}
}

func (s *mortalShelf) noteTable(name, id string) {
	if strings.HasSuffix(name, ".sst") {
		s.tables.Store(id, nil)
	}
}

func (s *mortalShelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	s.p.opened.Store(false)
	files, err := s.Shelf.Take(ctx, tenure)
	for _, f := range files {
		s.noteTable(f.Name, f.ID)
	}
	return files, err
}

func (s *mortalShelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if _, isTable := s.tables.Load(id); isTable {
		s.wait()
	}
	return s.Shelf.Read(ctx, id, off, n)
}

func (s *mortalShelf) Write(ctx context.Context, changes []shelf.Change) error {
	if s.wait(); s.p.dead.Load() {
		return errors.Join(errDied, shelf.ErrTaken)
	}
	for _, c := range changes {
		s.noteTable(c.Name, c.ID)
	}
	return s.Shelf.Write(ctx, changes)
}
