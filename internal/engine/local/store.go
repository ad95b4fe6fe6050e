package local

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/queue"
)

// errUnfit is wrapped when a state and the journal do not belong together.
var errUnfit = errors.New("does not match the journal")

// errAhead is errUnfit for a state with records that the journal lacks.
var errAhead = fmt.Errorf("%w", errUnfit)

// fits says whether the journal has all that the state in a store is missing, and all that
// it has already.
func fits(db *pebble.DB, log Journal) error {
	marker, newest, err := store.RecordsOf(db)
	if err != nil {
		return err
	}
	first, last := log.First(), log.Last()
	switch {
	case queue.Index(newest) > last:
		return fmt.Errorf("it %w: it is of record %v, and the journal ends at %v", errAhead, queue.Index(newest), last)
	case marker == 0 && first.Cycle() > 1:
		return fmt.Errorf("it %w: its MANIFEST is missing or names no checkpoint, and the journal begins at %v", errUnfit, first)
	case marker != 0 && queue.Index(marker).Cycle() < first.Cycle():
		return fmt.Errorf("it %w: its MANIFEST ends at record %v, and the journal begins at %v", errUnfit, queue.Index(marker), first)
	}
	return nil
}

// incomplete says whether an error of a store is one that a copy of its files explains.
func incomplete(err error) bool {
	return errors.Is(err, errUnfit) || errors.Is(err, fs.ErrNotExist) || pebble.IsCorruptionError(err) || storefs.DamageIn(err) != nil
}

// openState opens the store, or an earlier state in its place if it is of no use, or none if
// the journal has everything.
func (e *Engine) openState() error {
	g := newGuard(e.set)
	st, err := openStore(e, g)
	if err == nil {
		if err = fits(st.DB, e.log); err == nil {
			e.st = st
			return nil
		}
		err = errors.Join(err, st.Close())
	}
	switch {
	case !incomplete(err):
		return err
	case e.set.shared != nil:
		return fmt.Errorf("open the saved state: %w; put back a copy of the state that matches the log, or fill an empty engine with pawl restore", err)
	case e.set.interrupt != nil && !errors.Is(err, errAhead):
		return e.set.needState(fmt.Errorf("open the state in %s: %w", e.set.dir, err))
	case e.copied != nil: // the journal may be that of another history
		return fmt.Errorf("the state in %s and the journal do not belong together; restore both from one copy, or %s: %w", e.set.dir, e.set.replaceAdvice(), err)
	}
	found, reason := e.findEarlier(), err
	if found == "" && e.log.First().Cycle() > 1 {
		return fmt.Errorf("%w; there is no earlier state that matches either. The directory is an incomplete copy, or a part of it was removed: restore another copy, "+
			"and make copies with `pawl backup`, or while the engine is stopped%s", err, adviceForBlobFile(err))
	}
	if err := e.replaceState(g, found); err != nil {
		return fmt.Errorf("fall back to an earlier state: %w", err)
	}
	e.set.Logger.Warn("local engine: the state is of no use, for example because the directory was copied while the engine ran; the engine uses an earlier state, "+
		"and reads the rest from the journal",
		"dir", e.set.dir, "error", reason, "put aside", store.UnusableName)
	e.st, err = openStore(e, newGuard(e.set))
	return err
}

// findEarlier returns the path of the newest earlier state that fits, empty if there is none.
func (e *Engine) findEarlier() string {
	for _, marker := range slices.Backward(e.earlier.Markers) {
		path := e.earlier.Path(marker)
		err := e.lookInto(path, func(db *pebble.DB) error { return fits(db, e.log) })
		if err == nil {
			return path
		}
		e.set.Logger.Warn("local engine: an earlier state is of no use either", "path", path, "error", err)
	}
	return ""
}

// replaceState puts the state aside, and an earlier one in its place if there is one.
func (e *Engine) replaceState(g *storefs.Guard, path string) error {
	files := e.set.disk.Files
	aside := files.PathJoin(e.set.dir, store.UnusableName)
	err := files.RemoveAll(aside)
	if err == nil {
		if err = files.Rename(g.Dir, aside); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	}
	if err == nil && path != "" {
		err = files.Rename(path, g.Dir)
		e.earlier = newEarlier(e.set)
	}
	return err
}

// lookInto opens a store for reading only.
func (e *Engine) lookInto(path string, look func(*pebble.DB) error) error {
	db, err := store.OpenToRead(e.set.disk.Files, path, storeLogger{e, newGuard(e.set)})
	if err != nil {
		return err
	}
	return errors.Join(look(db), db.Close())
}

// saved returns the newest record at which the journal can continue behind a state.
func (e *Engine) saved() queue.Index {
	x, newest := newEarlier(e.set), engine.Position(0)
	paths := []string{newGuard(e.set).Dir}
	for _, marker := range x.Markers {
		paths = append(paths, x.Path(marker))
	}
	for _, path := range paths {
		_ = e.lookInto(path, func(db *pebble.DB) error { // one that cannot be read is of no use
			marker, _, err := store.RecordsOf(db)
			newest = max(newest, marker)
			return err
		})
	}
	return queue.Index(newest)
}

func openStore(e *Engine, g *storefs.Guard) (*store.Store, error) {
	g.OnDamage = func(d *storefs.Damage) { e.noteDamage(g, d) }
	st, err := store.Open(g, storeOptions(e, g))
	if err == nil {
		st.Distant = e.set.shared != nil
	}
	return st, err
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

// writeBuffers is the number of write buffers that Pebble keeps: the active one, and one for reuse. It counts them
// towards the size of its cache, so the cache needs that much in addition to hold any block.
const writeBuffers = 2

// filterBits is the size of a Bloom filter for each key. About 1 % of the absent keys pass such a filter.
const filterBits = 10

// storeOptions are small: the state of live actors is in memory anyway, and changes are
// written in large sorted batches.
func storeOptions(e *Engine, g *storefs.Guard) *pebble.Options {
	logger := storeLogger{e, g}
	o := &pebble.Options{
		FS:                  g.FS(),
		DisableWAL:          true,
		FormatMajorVersion:  pebble.FormatValueSeparation, // a newer one needs a new Format
		MemTableSize:        uint64(e.set.disk.Buffer),
		CacheSize:           e.set.disk.Cache + writeBuffers*e.set.disk.Buffer,
		MaxManifestFileSize: 256 << 10, // an opening reads all of it
		Logger:              logger,
		EventListener:       g.Events(logger),
	}
	o.Levels[0].FilterPolicy = bloom.FilterPolicy(filterBits) // the other levels inherit it
	if e.set.disk.Steady {                                    // the default one looks ten times a second whether more may run
		o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	}
	if e.blocks != nil {
		o.Cache = e.blocks.Cache
	}
	if e.set.shared != nil {
		tuneForShelf(o, e.set.checkpointBytes)
	}
	return o
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func newEarlier(s *settings) *store.Earlier { return store.FindEarlierStates(s.disk.Files, s.dir) }
