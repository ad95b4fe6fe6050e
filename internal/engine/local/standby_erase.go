package local

import (
	"context"
	"os"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/queue"
)

// A standby has files of its own, so it does the rounds of erase_files.go too. It learns of the marks from the records, and records nothing.
// A standby that was away may apply the removal of a mark right behind the mark. So it keeps each mark in memory until its own files are
// done, and a note on its disk tells the next opening that the store still has to be rewritten.

// erasureNoteName is the file that exists while the store of a standby may have erased data.
const erasureNoteName = "erasure-due"

// flowTurn lets one goroutine at a time use the flow of a standby. It has one slot; a wait for a mutex would stop virtual time.
type flowTurn chan struct{}

func (t flowTurn) take() { t <- struct{}{} }
func (t flowTurn) end()  { <-t }

type standbyEraser struct {
	e    *Engine
	turn flowTurn
}

func (e *Engine) newStandbyEraser() (*standbyEraser, error) {
	if err := e.loadErased(); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(e.set.dir, erasureNoteName)); err == nil && e.mu.flow.Last != 0 {
		e.erased.Set([]ledger.ErasureMark{ledger.InvocationMark(engine.ID{})}, e.mu.flow.Last) // hides nothing, and asks for a round
		e.eraser.isNoted.Store(true)
	}
	e.mu.flow.Ledger.OnErasure = func(x ledger.Erasure) {
		e.erased.Set([]ledger.ErasureMark{x.Mark}, x.UpTo)
		if !e.eraser.isNoted.Swap(true) {
			if err := e.set.note(erasureNoteName, ""); err != nil {
				e.again.Warn("local engine: erased data may stay in the files if this host restarts now", "dir", e.set.dir, "error", err)
			}
		}
		e.wakeEraser()
	}
	return &standbyEraser{e, make(flowTurn, 1)}, nil
}

// round works for the marks whose cycles the leader has ended. A checkpoint in the cycle of a mark would keep that cycle in the journal.
func (s *standbyEraser) round(ctx context.Context) (err error) {
	e := s.e
	defer e.endOnPanic("an erasure", &err)
	s.turn.take()
	upto := e.erased.NewestBefore(engine.Position(queue.NewIndex(queue.Index(e.mu.flow.Last).Cycle(), 0)))
	s.turn.end()
	if upto == 0 {
		return nil
	}
	done, err := e.eraseFiles(ctx, upto, func() error {
		s.turn.take()
		defer s.turn.end()
		return e.saveStandby()
	})
	s.turn.take()
	defer s.turn.end()
	if e.erased.Set(e.erased.Before(done), 0); err == nil {
		err = e.dropErasureNote()
	}
	return err
}

// dropErasureNote removes the note once the store is rewritten for all marks. A standby calls it during its turn.
func (e *Engine) dropErasureNote() error {
	if e.erased.Newest() > e.eraser.compacted || !e.eraser.isNoted.Swap(false) {
		return nil
	}
	return os.RemoveAll(filepath.Join(e.set.dir, erasureNoteName))
}
