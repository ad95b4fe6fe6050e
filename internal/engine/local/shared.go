package local

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/shelffs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/queue"
)

// SharedJournal is a journal in another system, which any process can take over. This one has done so: its
// tenure lasts until the journal is over.
type SharedJournal interface {
	Journal
	Tenure
	// Mark returns the data that another process needs to read every record behind i.
	Mark(i queue.Index) ([]byte, error)
	// Misses counts the reads of records that were not in memory.
	Misses() uint64
}

// Shared is an engine on a journal and a shelf that other processes can take over.
type Shared struct {
	*Engine
	shelf shelf.Shelf
	files *shelffs.FS

	once     sync.Once
	closed   chan struct{}
	watching sync.WaitGroup
}

// SharedParameters are the parameters of a URL that OpenShared accepts.
var SharedParameters = []string{"cache", "checkpoint", "checkpoint_every", "cycle", "in_memory", "retain", "retain_bytes", "keys", "forget_ids", "audit", "offers", "offers_bytes", "history", "history_bytes", "skip_records", "trace"}

// CheckShared checks parameters before OpenShared needs them. It returns the size that they set for a cycle of
// the journal.
func CheckShared(parameters url.Values, o engine.Options) (cycleBytes int64, err error) {
	set, err := sharedSettings(parameters, o)
	if err != nil {
		return 0, err
	}
	return set.cycleBytes, nil
}

// sharedSettings reads the parameters with the defaults of a shared engine.
func sharedSettings(parameters url.Values, o engine.Options) (*settings, error) {
	q := url.Values{"checkpoint": {strconv.Itoa(budgetOf(o).Scale(sharedCheckpoint))}, "checkpoint_every": {"30s"}}
	maps.Copy(q, parameters)
	set, err := parseURL(&url.URL{Path: "/", RawQuery: q.Encode()}, o)
	if err != nil {
		return nil, err
	}
	set.dir, set.unsavedBytes = "/", set.mostUnsaved()
	return set, nil
}

var errUnsaved = errors.New("too many changes wait to be saved: the server that stores the state is unreachable or full; run pawl doctor")

// OpenShared opens the engine for a tenure. The engine closes the journal and the shelf.
// If the shelf is a chronicle.Vault too, the history is in that.
func OpenShared(ctx context.Context, j SharedJournal, s shelf.Shelf, tenure uint64, parameters url.Values, o engine.Options) (*Shared, error) {
	e, err := openShared(ctx, j, s, tenure, parameters, o)
	if err != nil {
		return nil, fmt.Errorf("open engine: %w", errors.Join(err, j.Close(), s.Close()))
	}
	return e, nil
}

func openShared(ctx context.Context, j SharedJournal, s shelf.Shelf, tenure uint64, parameters url.Values, o engine.Options) (*Shared, error) {
	set, err := sharedSettings(parameters, o)
	if err != nil {
		return nil, err
	}
	if err := j.WaitLease(ctx); err != nil { // the previous leader may still act
		return nil, err
	}
	blocks, pages, buffer := set.sharedSizes()
	files, err := shelffs.Open(ctx, s, tenure, pages)
	if err != nil {
		return nil, err
	}
	set.shared, set.disk = j, Disk{Files: files, Buffer: buffer, Cache: blocks, Misses: files.Misses, RoomForRuns: runsOf(set.budget)}
	set.watchBlocks = files.WatchBlocks
	set.brake = newBrake(set.brakeUnit(), set.budget, longestSharedBrake, files.Written)
	if b := set.brake; set.budget.IsLimited() {
		b.awayThreshold = max(b.threshold, set.unsavedBytes-awaySteps*b.step)
	}
	set.hasPacks, set.shelfRoom = s.IsAsSafeAsLog(), s.Room
	set.vault, _ = s.(chronicle.Vault)
	if keyed, ok := s.(interface{ IsEncrypted() bool }); ok {
		set.isEncrypted = keyed.IsEncrypted()
	}
	if s.ShowsFields() {
		set.show = files.Show
	}
	e, err := openOnShelf(ctx, set, files)
	if err != nil {
		files.Stop()
		return nil, err
	}
	shared := &Shared{Engine: e, shelf: s, files: files, closed: make(chan struct{})}
	shared.watching.Go(shared.watch)
	return shared, nil
}

// openOnShelf opens the engine, unless ctx, the tenure or the shelf ends first.
func openOnShelf(ctx context.Context, set *settings, files *shelffs.FS) (*Engine, error) {
	var watching sync.WaitGroup
	defer watching.Wait()
	opened := make(chan struct{})
	defer close(opened)
	watching.Go(func() {
		select {
		case <-opened:
			return
		case <-ctx.Done():
		case <-set.shared.Over():
		case <-files.Broken():
		}
		files.Stop()
		_ = set.shared.Close() // ends a replay that waits for the log; OpenShared returns the cause
	})
	e, err := openEngine(ctx, set)
	if cause := files.Err(); err != nil && cause != nil {
		return nil, cause
	}
	return e, err
}

// Linger lets the next commit begin only when somebody waits for it, if the journal can do that.
func (s *Shared) Linger() {
	if j, ok := s.set.shared.(interface{ Linger() }); ok {
		j.Linger()
	}
}

// LingerBriefly lets the log delay the next record by up to a millisecond, so that it can share a commit with the record after it.
// Call it before a record whose commit no caller waits for.
func (s *Shared) LingerBriefly() { s.lingerBriefly() }

func (e *Engine) lingerBriefly() {
	if j, ok := e.set.shared.(interface{ LingerBriefly() }); ok {
		j.LingerBriefly()
	}
}

// leaveWait bounds the last checkpoint of a leader that closes.
const leaveWait = 5 * time.Second

// watch gives up journal and shelf when the engine fails or takes too long to close. Either may be away for
// long, and the next leader must not wait for this one.
func (s *Shared) watch() {
	select {
	case <-s.files.Broken():
		s.failLater(s.files.Err())
	case <-s.over:
	case <-s.quit:
		select {
		case <-s.closed:
		case <-s.over:
		case <-s.files.Broken():
		case <-time.After(leaveWait):
		}
	}
	s.st.Poison()
	s.files.Stop()
	_ = s.log.Close() // the next leader does not depend on it
}

// Save makes a checkpoint while the engine still serves, and waits for it at most d. Callers wait during the
// checkpoint of Close, which then has little left to write.
func (s *Shared) Save(d time.Duration) {
	done := make(chan struct{})
	s.beside(func() {
		defer close(done)
		s.lastCheckpoint()
	})
	select {
	case <-done:
	case <-s.over:
	case <-time.After(d):
	}
}

// Close implements engine.Engine. Closing it twice closes it once.
func (s *Shared) Close() (err error) {
	s.once.Do(func() {
		err = s.close()
		close(s.closed)
		s.watching.Wait()
		err = errors.Join(err, s.shelf.Close())
	})
	return err
}

// tuneForShelf changes the options of a store whose files are on a shelf, where each read is a round trip.
func tuneForShelf(o *pebble.Options, checkpointBytes int64) {
	// Scans and compactions announce their reads with Prefetch. All other reads of a table fetch one block.
	o.Local.ReadaheadConfig = objstorageprovider.NewReadaheadConfig()
	o.Local.ReadaheadConfig.Set(objstorageprovider.SysReadahead, objstorageprovider.SysReadahead)
	// A table has one filter, which is read as a whole. Small tables bound the cost of a filter that is not in the cache.
	table := int64(o.MemTableSize)
	for level := range o.TargetFileSizes {
		o.TargetFileSizes[level] = table
	}
	o.TargetFileSizes[0] = table / 2
	// Pebble counts blob files towards the size of a level, and moves their tables down first, since those overlap nothing. So the small
	// entries of runs fill the level below 0 to its limit, however few of them a checkpoint has (decision 244).
	o.LBaseMaxBytes = checkpointBytes
	// Ids are random, so each compaction of level 0 rewrites all of the next level. Collecting four times Pebble's default
	// halves the bytes that compactions write. The filters keep the additional tables from costing a look-up any read.
	o.L0CompactionThreshold = 16
	// Nothing ends a stall of Pebble, so a leader that loses its shelf during one could never close. Store.Flush holds
	// checkpoints back instead.
	o.L0StopWritesThreshold, o.MemTableStopWritesThreshold = 1<<20, 1<<20
	o.MaxOpenFiles = 16 << 10 // an open table holds no descriptor, and opening it again takes a round trip
}
