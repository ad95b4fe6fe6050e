package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/queue"
)

// Disk is the storage of an engine. Open uses that of the operating system; package memdisk
// has one in memory that crashes, for simulations.
type Disk struct {
	Journal queue.FS // the journal: it is mapped, so it has a seam of its own
	Files   vfs.FS   // all else: the store and the index of the journal

	// Sizes of the store, in bytes: its write buffer, its cache, and the reserved space that
	// is freed on a full disk for writes that must not fail.
	Buffer, Cache, Ballast int64

	// RoomForRuns returns the bytes of inputs and results above which open runs let no further run begin. Nil sets no bound.
	RoomForRuns func() int64

	// Admit is asked before each record, with no room taken yet: its error is that
	// of the record's append. Nil admits all. A simulation fills the disk with it at
	// any record, which a journal that takes room by the cycle does at few.
	Admit func() error

	// Steady says that the wall clock is never set, as in a simulation: the engine sleeps
	// until the next thing is due, and does not look whether the time has jumped.
	Steady bool

	// Misses counts the reads of Files that were slow. The sweep reads ahead while the count rises; never if Misses is nil.
	Misses func() uint64

	// SweepDelay holds back each sweep of offers, deadlines and delegates. A simulation shows with it
	// that no rule depends on a quick sweep.
	SweepDelay time.Duration

	// IsUnreadable is asked before each chore and each due entry of the sweep, unless it is nil. A simulation shows with it that postponed
	// work is done exactly once, and in its order. It needs a SweepDelay.
	IsUnreadable func() bool

	// SplitRowsFrom is the size in bytes from which the record of a suspended run is stored in parts; 0 for 1 KiB. The short
	// runs of a simulation need a lower one.
	SplitRowsFrom int

	// LargeValuesFrom is the size in bytes from which each result is compressed, and the record of a run is in the value log of
	// the store; 0 for the usual rules. The short values of a simulation need a low one.
	LargeValuesFrom int
}

// alone is a journal on this host alone.
type alone struct{ *queue.Queue }

// Append implements Journal.
func (q alone) Append(parts ...[]byte) (queue.Index, error) { return q.AppendParts(parts...) }

// NewTailer implements Journal.
func (q alone) NewTailer(from queue.Index) Tailer { return q.Queue.NewTailer(from) }

// admitted is a journal that asks before each record.
type admitted struct {
	Journal
	admit func() error
}

// Append implements Journal.
func (a admitted) Append(parts ...[]byte) (queue.Index, error) {
	if err := a.admit(); err != nil {
		return 0, err
	}
	return a.Journal.Append(parts...)
}

// osDisk has the sizes for the next engine of this process.
func osDisk() Disk {
	b := memory.Current().WithNext(0)
	return Disk{
		Journal: queue.OS(), Files: storefs.OwnersFS{FS: vfs.Default}, Ballast: 8 << 20,
		Buffer: int64(b.Scale(writeBuffer)), Cache: min(ownCache, int64(b.Scale(sharedCache))), RoomForRuns: runsOf(b),
	}
}

// withoutFlushes returns osDisk for temporary data. The engine takes the same steps as on other data, and the disk ignores the flushes.
func (d Disk) withoutFlushes() Disk {
	d.Journal = d.Journal.(interface{ WithoutFlushes() queue.FS }).WithoutFlushes()
	d.Files = storefs.OwnersFS{FS: storefs.Unflushed{FS: vfs.Default}}
	return d
}

// OpenOn opens the engine in a directory of another disk than the operating
// system's. The URL and the errors are those of [Open]; opened again while it
// is open it is refused, by the lock of the journal.
func OpenOn(d Disk, u *url.URL, o engine.Options) (engine.Engine, error) {
	s, err := parseURL(u, o)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", u, err)
	}
	d.Cache = cmp.Or(s.cacheBytes, d.Cache)
	s.disk = d
	e, err := openEngine(context.Background(), s)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", u, err)
	}
	return &handle{Engine: e, end: (*Engine).close}, nil
}

var errDied = errors.New("the process has died, in a simulation")

// Die ends the engine as the death of its process would. Snapshot is called at the moment
// of the death, with the engine locked: it should copy the disk. Nothing is recorded from
// then on, and every session is fenced; memory is not freed, and Close still has to be
// called to end the helpers.
func (e *Engine) Die(snapshot func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	snapshot()
	e.fail(errDied)
}

// SkipCycles ends n cycles of the journal early. A simulation gets the positions of a long journal that way.
func (e *Engine) SkipCycles(n int) error {
	log := e.log
	if a, ok := log.(admitted); ok {
		log = a.Journal
	}
	q, ok := log.(alone)
	if !ok {
		return errors.New("skip cycles: the journal is not the engine's own")
	}
	for range n {
		if err := errors.Join(q.Roll(), e.prove()); err != nil { // only a cycle with a record ends
			return err
		}
	}
	return nil
}

// makeDirectory makes the data directory. For new data it flushes the directories above, since a power cut that loses the name
// of the directory loses all commits in it.
func makeDirectory(s *settings) error {
	files := s.disk.Files
	if err := files.MkdirAll(s.dir, 0o700); err != nil || s.shared != nil || s.durability == queue.Process {
		return err
	}
	if _, err := files.Stat(files.PathJoin(s.dir, "state")); !errors.Is(err, fs.ErrNotExist) {
		return nil // opening the store reports any error
	}
	for dir := s.dir; files.PathDir(dir) != dir; dir = files.PathDir(dir) {
		_ = storefs.Dir(files, files.PathDir(dir)).Sync() // a directory that the process may not read or flush is not new
	}
	return nil
}
