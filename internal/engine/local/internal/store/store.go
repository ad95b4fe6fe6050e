package store

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// Store holds the state that checkpoints have written. Its own log is off; the journal is
// the log.
type Store struct {
	*storefs.Guard
	DB    *pebble.DB
	Empty bool // no checkpoint was ever begun; guarded by the engine's mu

	FlushWait time.Duration // bounds a flush
	// Distant says that a read is a round trip, so that the filters of all keys are worth their room in the cache. On a
	// local disk a block costs less than a filter that the cache has dropped.
	Distant bool

	Fields RowFields
	blobs  blobPolicy

	hasChunks atomic.Bool
}

// Open opens the store in the directory of a guard.
func Open(g *storefs.Guard, o *pebble.Options) (_ *Store, err error) {
	s := &Store{Guard: g, Empty: true, FlushWait: 2 * time.Minute}
	s.blobs.configure(o, g)
	if err = checkMarker(g.Files(), g.Dir); err == nil {
		s.DB, err = g.Open(o)
	}
	if err != nil {
		return nil, fmt.Errorf("open state: %w", nameMissingTable(err, g.Files(), g.Dir))
	}
	if err := CheckBlobFiles(s.DB, g.Files(), g.Dir); err != nil {
		return nil, fmt.Errorf("open state: %w", errors.Join(err, s.Close()))
	}
	s.blobs.isChecked.Store(true)
	s.noteChunks()
	return s, nil
}

// failedCloseWait bounds the closing of a store that has failed: its own helpers may
// wait for ever.
const failedCloseWait = 5 * time.Second

// Close closes the store. It waits for a store that has failed only for a few seconds.
func (s *Store) Close() error {
	done := make(chan error, 1) // closing may take longer than anyone waits
	go func() {
		err := s.DB.Close()
		s.CloseLeftovers()
		done <- err
	}()
	var late <-chan time.Time
	if s.Healthy() != nil {
		late = time.After(failedCloseWait)
	}
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("close state: %w", err)
		}
		return nil
	case <-late:
		return fmt.Errorf("close state: %w", storefs.ErrPoisoned)
	}
}

// flushLook is how often a flush looks whether the store has failed.
const flushLook = 50 * time.Millisecond

// mostSublevels bounds the overlapping tables of level 0 in a distant store, since a scan reads a block of each.
const mostSublevels = 24

// Flush returns when all that was written is on the disk, or could not be written: the
// store tries again for ever, and may yet do it. A distant store also waits for compactions that lag.
func (s *Store) Flush() error {
	s.BeginFlush()
	done, err := s.DB.AsyncFlush()
	if err != nil {
		return err
	}
	look := time.NewTicker(flushLook)
	defer look.Stop()
	late := time.NewTimer(s.FlushWait)
	defer late.Stop()
	for {
		select {
		case <-done:
			done = nil
		case <-late.C:
			return fmt.Errorf("flush state: not done after %v", s.FlushWait)
		case <-look.C:
			if err := s.Healthy(); err != nil {
				return err
			}
			if err := s.FlushError(); err != nil {
				return fmt.Errorf("flush state: %w", err)
			}
		}
		if done == nil && (!s.Distant || s.DB.Metrics().Levels[0].Sublevels <= mostSublevels) {
			return s.Healthy()
		}
	}
}

// ReadFailed wraps an error of a read. It returns nil for nil.
func ReadFailed(err error) error {
	if err == nil {
		return nil
	}
	if damage := storefs.DamageIn(err); damage != nil {
		return damage
	}
	return fmt.Errorf("read state: %w", err)
}
