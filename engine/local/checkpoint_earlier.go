package local

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/queue"
)

// A copy of the data directory of a running engine is made file by file, so its journal may
// be older than its store, and its store may lack files. So two earlier states lie beside the
// store, which do not change. They share its files. A copying that takes less time than lies
// between them has one that is whole and that its journal reaches, and opening goes on from
// there:
//
//	DIR/state-earlier/MARKER/   as of the checkpoint of that record, 16 hexadecimal digits
//	DIR/state-unusable/         the state that an earlier one has replaced
const (
	earlierName  = "state-earlier"
	unusableName = "state-unusable"
	keptEarlier  = 2
)

// earlier knows the earlier states. Only the goroutine that makes checkpoints uses it.
type earlier struct {
	fs      vfs.FS
	dir     string
	markers []engine.Position // of those that are there, oldest first
	bytes   int64             // of journal since the newest one
	made    time.Time         // when it was; zero: not known
}

func newEarlier(s *settings) *earlier {
	files := s.disk.Files
	x := &earlier{fs: files, dir: files.PathJoin(s.dir, earlierName)}
	names, _ := files.List(x.dir) // if there are none yet
	for _, name := range names {
		if m, err := strconv.ParseUint(name, 16, 64); err == nil && len(name) == 16 {
			x.markers = append(x.markers, engine.Position(m))
		}
	}
	slices.Sort(x.markers)
	return x
}

func (x *earlier) path(marker engine.Position) string {
	return x.fs.PathJoin(x.dir, fmt.Sprintf("%016x", uint64(marker)))
}

// keep keeps the state of a checkpoint that has just been made, if it is time: there is one
// for each third of the journal's retention.
func (x *earlier) keep(db *pebble.DB, c *checkpointing, s *settings) error {
	now := s.Now()
	x.bytes += c.bytes
	if len(x.markers) > 0 && (slices.Contains(x.markers, c.marker) || x.bytes < s.retainBytes/3 && now.Sub(x.made) < s.retain/3) {
		return nil
	}
	if err := x.make(db, c.marker); err != nil {
		return fmt.Errorf("keep the state for copies: %w", err)
	}
	x.bytes, x.made = 0, now
	x.markers = append(x.markers, c.marker)
	for len(x.markers) > keptEarlier {
		if err := x.fs.RemoveAll(x.path(x.markers[0])); err != nil {
			return fmt.Errorf("remove an earlier state: %w", err)
		}
		x.markers = x.markers[1:]
	}
	return nil
}

// make makes one under another name first, so that it is whole under its own.
func (x *earlier) make(db *pebble.DB, marker engine.Position) error {
	path := x.path(marker)
	if err := x.fs.RemoveAll(path + ".new"); err != nil {
		return err
	}
	err := db.Checkpoint(path + ".new")
	if err == nil {
		err = x.fs.Rename(path+".new", path)
	}
	if err != nil {
		return errors.Join(err, x.fs.RemoveAll(path+".new"))
	}
	return nil
}

// oldest is the first cycle of the journal that an earlier state needs.
func (x *earlier) oldest(marker engine.Position) uint32 {
	if len(x.markers) > 0 {
		marker = min(marker, x.markers[0])
	}
	return queue.Index(marker).Cycle()
}

// writeAhead notes the newest record of which the store has something: a journal that ends
// before it does not fit.
func writeAhead(b *pebble.Batch, at engine.Position) error {
	w := &record.Encoder{}
	w.Uint(1, uint64(at))
	return b.Set([]byte{keys.Flow, rowAhead}, w.Buf, nil)
}

// errUnfit is wrapped when a state and the journal do not belong together.
var errUnfit = errors.New("does not fit the journal")

// errAhead is errUnfit for a state with records that the journal lacks.
var errAhead = fmt.Errorf("%w", errUnfit)

// recordsOf returns the records of a state: the one at which the journal goes on, 0 if there
// is no state, and the newest one of which it has something.
func recordsOf(db *pebble.DB) (marker, newest engine.Position, err error) {
	var ahead engine.Position
	for key, at := range map[byte]*engine.Position{rowMarker: &marker, rowAhead: &ahead} {
		v, closer, err := db.Get([]byte{keys.Flow, key})
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return 0, 0, readFailed(err)
		}
		for d := (record.Decoder{Rest: v}); d.Next(); {
			if d.Field == 1 {
				*at = engine.Position(d.Num)
			}
		}
		if err := closer.Close(); err != nil {
			return 0, 0, readFailed(err)
		}
	}
	return marker, max(marker, ahead), nil
}

// fits says whether the journal has all that the state in a store is missing, and all that
// it has already.
func fits(db *pebble.DB, log Journal) error {
	marker, newest, err := recordsOf(db)
	if err != nil {
		return err
	}
	first, last := log.First(), log.Last()
	switch {
	case queue.Index(newest) > last:
		return fmt.Errorf("it %w: it is of record %v, and the journal ends at %v", errAhead, queue.Index(newest), last)
	case marker == 0 && first.Cycle() > 1:
		return fmt.Errorf("it %w: there is no state, and the journal begins at %v", errUnfit, first)
	case marker != 0 && queue.Index(marker).Cycle() < first.Cycle():
		return fmt.Errorf("it %w: it is of record %v, and the journal begins at %v", errUnfit, queue.Index(marker), first)
	}
	return nil
}

// incomplete says whether an error of a store is one that a copy of its files explains.
func incomplete(err error) bool {
	return errors.Is(err, errUnfit) || errors.Is(err, fs.ErrNotExist) || pebble.IsCorruptionError(err) ||
		strings.Contains(err.Error(), "object size mismatch") // a table copied while it was written; the error has no type
}

// openState opens the store, or an earlier state in its place if it is of no use, or none if
// the journal has everything.
func (e *Engine) openState() error {
	g := newGuard(e.set)
	st, err := openStore(e, g)
	if err == nil {
		if err = fits(st.db, e.log); err == nil {
			e.st = st
			return nil
		}
		err = errors.Join(err, st.close())
	}
	switch {
	case !incomplete(err):
		return err
	case e.set.shared != nil:
		return fmt.Errorf("open the saved state: %w; put back a copy of the state that fits the log, or fill an empty engine with pawl restore", err)
	case e.set.interrupt != nil && !errors.Is(err, errAhead):
		return e.set.needState(fmt.Errorf("open the state in %s: %w", e.set.dir, err))
	case e.copied != nil: // the journal may be that of another history
		return fmt.Errorf("the state in %s and the journal do not belong together; restore both from one copy, or %s: %w", e.set.dir, e.set.replaceAdvice(), err)
	}
	found, reason := e.findEarlier(), err
	if found == "" && e.log.First().Cycle() > 1 {
		return fmt.Errorf("%w; there is no earlier state that fits either. The directory is an incomplete copy, or a part of it was removed: "+
			"restore another copy, and make copies with `pawl backup`, or while the engine is stopped", err)
	}
	if err := e.replaceState(g, found); err != nil {
		return fmt.Errorf("go back to an earlier state: %w", err)
	}
	e.set.Logger.Warn("local engine: the state is of no use, as in a copy that was made while the engine ran; an earlier one is taken, and the rest is read from the journal",
		"dir", e.set.dir, "error", reason, "put aside", unusableName)
	e.st, err = openStore(e, newGuard(e.set))
	return err
}

// findEarlier returns the path of the newest earlier state that fits, empty if there is none.
func (e *Engine) findEarlier() string {
	for _, marker := range slices.Backward(e.earlier.markers) {
		path := e.earlier.path(marker)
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
	aside := files.PathJoin(e.set.dir, unusableName)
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
	db, err := pebble.Open(path, &pebble.Options{FS: e.set.disk.Files, ReadOnly: true, Logger: storeLogger{e, newGuard(e.set)}})
	if err != nil {
		return err
	}
	return errors.Join(look(db), db.Close())
}

// saved returns the newest record at which the journal can go on behind a state.
func (e *Engine) saved() queue.Index {
	x, newest := newEarlier(e.set), engine.Position(0)
	paths := []string{newGuard(e.set).Dir}
	for _, marker := range x.markers {
		paths = append(paths, x.path(marker))
	}
	for _, path := range paths {
		_ = e.lookInto(path, func(db *pebble.DB) error { // one that cannot be read is of no use
			marker, _, err := recordsOf(db)
			newest = max(newest, marker)
			return err
		})
	}
	return queue.Index(newest)
}
