package local

import (
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine/local/internal/storefs"
)

// store holds the state that checkpoints have written. Its own log is off; the journal is
// the log.
type store struct {
	*storefs.Guard
	db    *pebble.DB
	empty bool // no checkpoint was ever begun; guarded by the engine's mu

	flushWait time.Duration // bounds a flush
}

func openStore(e *Engine, g *storefs.Guard) (*store, error) {
	db, err := pebble.Open(g.Dir, storeOptions(e, g))
	if err != nil {
		return nil, fmt.Errorf("open state: %w", err)
	}
	return &store{Guard: g, db: db, empty: true, flushWait: 2 * time.Minute}, nil
}

// failedCloseWait bounds the closing of a store that has failed: its own helpers may
// wait for ever.
const failedCloseWait = 5 * time.Second

func (s *store) close() error {
	done := make(chan error, 1) // closing may take longer than anyone waits
	go func() { done <- s.db.Close() }()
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

// flush returns when all that was written is on the disk, or could not be written: the
// store tries again for ever, and may yet do it.
func (s *store) flush() error {
	s.BeginFlush()
	done, err := s.db.AsyncFlush()
	if err != nil {
		return err
	}
	look := time.NewTicker(flushLook)
	defer look.Stop()
	late := time.NewTimer(s.flushWait)
	defer late.Stop()
	for {
		select {
		case <-done:
			return s.Healthy()
		case <-late.C:
			return fmt.Errorf("flush state: not done after %v", s.flushWait)
		case <-look.C:
			if err := s.Healthy(); err != nil {
				return err
			}
			if err := s.FlushError(); err != nil {
				return fmt.Errorf("flush state: %w", err)
			}
		}
	}
}

func readFailed(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read state: %w", err)
}

func newGuard(s *settings) *storefs.Guard {
	return storefs.NewGuard(s.disk.Files, s.disk.Files.PathJoin(s.dir, "state"), s.disk.Ballast, s.inject)
}

// storeLogger passes the store's errors to the engine's logger.
type storeLogger struct {
	e *Engine
	g *storefs.Guard
}

// Infof implements pebble.Logger.
func (storeLogger) Infof(string, ...any) {}

// Errorf implements pebble.Logger.
func (l storeLogger) Errorf(format string, args ...any) {
	l.e.again.Warn("local engine: state: " + strings.TrimSpace(fmt.Sprintf(format, args...)))
}

// Fatalf implements pebble.Logger: it fails the engine, not the process. It may
// be called with any lock held.
func (l storeLogger) Fatalf(format string, args ...any) {
	err := fmt.Errorf("state: %s", strings.TrimSpace(fmt.Sprintf(format, args...)))
	l.g.Poison()
	go l.e.failLater(err)
}

// storeOptions are small: the state of live actors is in memory anyway, and changes are
// written in large sorted batches.
func storeOptions(e *Engine, g *storefs.Guard) *pebble.Options {
	logger := storeLogger{e, g}
	o := &pebble.Options{
		FS:                  g.FS(),
		DisableWAL:          true,
		FormatMajorVersion:  pebble.FormatValueSeparation, // a newer one needs a new Format
		MemTableSize:        uint64(e.set.disk.Buffer),
		CacheSize:           e.set.disk.Cache,
		MaxManifestFileSize: 256 << 10, // an opening reads all of it
		Logger:              logger,
		EventListener:       g.Events(logger),
	}
	if s := e.set; s.interrupt != nil {
		o.EventListener.DataCorruption = func(i pebble.DataCorruptionInfo) {
			g.Poison()
			s.interrupt(s.needState(fmt.Errorf("%s is damaged: %w", i.Path, i.Details)))
		}
	}
	if e.set.disk.Steady { // the default one looks ten times a second whether more may run
		o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	}
	if e.set.shared != nil {
		o.EventListener.DataCorruption = e.warnOfDamage
	}
	return o
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)
