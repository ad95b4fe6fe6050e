package queue

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Queue is an open queue. All methods may be called concurrently.
//
// Invariants, which every change must keep:
//
//  1. Published entries are whole and in order: an entry's first word is stored
//     after the rest of it and after the words of all entries before it.
//  2. durable <= last, and both only rise.
//  3. A segment's flushed mark is above 0 only when all segments before it are
//     flushed to their end.
//  4. The reserving cursor (w.seg, w.off) is at or ahead of the publishing
//     cursor (w.pseg, w.poff); they are equal when no slot is open.
//
// Locks are taken in the order releasing, prep.mu, w, set, builder, segment.mu;
// flush.mu, opened, teller and waiting are leaves. Those that are held across I/O
// say so: releasing, touching, flush.reading, prep.mu, builder, segment.mu.
type Queue struct {
	dir      Dir
	path     string
	cfg      Config
	readOnly bool
	// positions allows tailers of a read-only queue to have names.
	positions bool
	lock      io.Closer
	recovery  *Recovery

	last    atomic.Uint64 // Index published
	durable atomic.Uint64 // Index flushed
	failed  atomic.Pointer[FlushError]
	gone    atomic.Bool // see watchFiles
	closed  atomic.Bool
	over    chan struct{} // closed when Err is set
	ended   sync.Once     // closes over

	w     writer
	flush flusher
	prep  preparer
	// releasing is held while cycles are deleted, by one goroutine at a time.
	releasing sync.Mutex
	// touching is held by the helper while it flushes pages that it has touched.
	touching sync.Mutex

	set struct {
		sync.RWMutex
		segs  map[uint32]*segment
		first uint32 // lowest cycle kept; 0: none
		top   uint32 // highest cycle

		released Index // the last entry of the cycle that this Queue has deleted last; 0: none
	}

	opened struct { // cycles opened for readers, in that order
		sync.Mutex
		list []*segment
	}

	waiting tailWaiters
	reader  follower // the last entry that a read-only queue has read
	commits commits  // of a read-only queue
	teller  fileTeller

	kick    chan struct{} // wakes the helper; one slot: a kick is never lost and never queued twice
	seals   chan struct{} // wakes the sealer; the same
	tending chan struct{} // wakes tend; the same
	wishes  chan room     // to the helper, from AwaitRoom
	quit    chan struct{}
	owned   sync.WaitGroup
	ending  sync.Once
}

// Open opens the queue in dir for appending, creates it if it is missing, and
// takes its lock: if another appender holds it, Open returns a *LockedError
// that names the holder. Open recovers first: it sets aside the first entry
// that is not whole and all behind it (see Recovered). If that entry was known
// to be flushed, Open returns a *CorruptError and changes nothing.
func Open(dir string, cfg Config) (*Queue, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("open queue %s: %w", dir, err)
	}
	q := newQueue(dir, cfg)
	d, err := openDir(cfg.FS, dir, true, cfg.AnyFileSystem)
	if err != nil {
		return nil, fmt.Errorf("open queue %s: %w", dir, err)
	}
	q.dir = d
	if err := q.openForAppend(); err != nil {
		q.closed.Store(true)
		q.releaseOwn()
		q.dropAll()
		if q.lock != nil {
			err = errors.Join(err, q.lock.Close())
		}
		return nil, errors.Join(fmt.Errorf("open queue %s: %w", dir, err), d.Close())
	}
	q.owned.Go(q.help)
	q.owned.Go(q.keepSealing)
	q.owned.Go(q.flushBehind)
	if _, ok := q.w.seg.mu.file.(sleeper); ok {
		q.owned.Go(q.announce)
	}
	if cfg.RollEvery > 0 || cfg.Retain != (Retention{}) {
		q.owned.Go(q.tend)
	}
	q.beside()
	q.kickHelper()
	return q, nil
}

// OpenReadOnly opens the queue in dir, which must exist, for reading. It writes
// nothing and takes no lock: any number of processes may do so while another
// one appends. Entries behind a torn tail are not visible; nothing is repaired.
// In the copy of a replicated queue, Last, Read, Search and tailers stop at the last
// committed entry (see Config.Uncommitted); Stats and Cycles describe the whole files.
func OpenReadOnly(dir string, cfg Config) (*Queue, error) { return openReader(dir, cfg, false) }

// OpenReader is OpenReadOnly for a process with named tailers: their positions
// (see OpenPosition) are the only files that it writes.
func OpenReader(dir string, cfg Config) (*Queue, error) { return openReader(dir, cfg, true) }

func openReader(dir string, cfg Config, positions bool) (*Queue, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("open queue %s: %w", dir, err)
	}
	q := newQueue(dir, cfg)
	q.readOnly, q.positions = true, positions
	d, err := openDir(cfg.FS, dir, false, cfg.AnyFileSystem)
	if err != nil {
		return nil, fmt.Errorf("open queue %s: %w", dir, err)
	}
	q.dir = d
	if err := errors.Join(q.rescan(), q.openCommits()); err != nil {
		return nil, errors.Join(fmt.Errorf("open queue %s: %w", dir, err), q.closeCommits(), d.Close())
	}
	q.beside()
	return q, nil
}

// beside starts the goroutines that any open queue needs.
func (q *Queue) beside() {
	if dir, ok := q.dir.(finder); ok {
		q.owned.Go(func() { q.watchFiles(dir) })
	}
	if q.cfg.OnFile != nil {
		q.owned.Go(q.tellFiles)
	}
}

func newQueue(dir string, cfg Config) *Queue {
	q := &Queue{
		path: dir, cfg: cfg, kick: make(chan struct{}, 1), seals: make(chan struct{}, 1), tending: make(chan struct{}, 1),
		wishes: make(chan room), quit: make(chan struct{}), over: make(chan struct{}),
	}
	q.teller.kick = make(chan struct{}, 1)
	q.set.segs = make(map[uint32]*segment)
	q.w.maxEntry = MaxEntry(cfg.CycleBytes)
	return q
}

func (q *Queue) openForAppend() error {
	if err := checkOwn(q.dir, q.cfg.Copy); err != nil {
		return err
	}
	lock, err := lockQueue(q.dir, q.path, q.cfg.Now())
	if err != nil {
		return err
	}
	q.lock = lock
	if !q.cfg.Copy {
		if err := q.removeCommits(); err != nil {
			return err
		}
	}
	return q.recover()
}

// CopyMark is the name of the file that marks a copy of a replicated queue.
const CopyMark = "replica.promises"

// checkOwn returns ErrCopy for a copy of a replicated queue, unless copyToo is set.
func checkOwn(dir Dir, copyToo bool) error {
	f, err := dir.Open(CopyMark, false)
	switch {
	case copyToo && err == nil:
		return f.Close()
	case err == nil:
		return errors.Join(ErrCopy, f.Close())
	case isMissing(err):
		return nil
	}
	return err
}

// lockQueue takes the lock of the appender.
func lockQueue(dir Dir, path string, now time.Time) (io.Closer, error) {
	return takeLock(dir, lockName, path, now)
}

// takeLock takes a lock. The error calls the locked thing by the name in what.
func takeLock(dir Dir, name, what string, now time.Time) (io.Closer, error) {
	holder, err := json.Marshal(self(now))
	if err != nil {
		return nil, fmt.Errorf("describe holder: %w", err)
	}
	lock, heldBy, err := dir.Lock(name, holder)
	if err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	if lock == nil {
		return nil, &LockedError{Dir: what, Holder: parseHolder(heldBy)}
	}
	return lock, nil
}

func self(now time.Time) Holder {
	return Holder{PID: os.Getpid(), Host: hostname(), Command: strings.Join(os.Args, " "), Since: now.Truncate(time.Millisecond)}
}

func hostname() string {
	host, err := os.Hostname()
	if err != nil {
		return "unknown host"
	}
	return host
}

func parseHolder(b []byte) Holder {
	var h Holder
	if err := json.Unmarshal(b, &h); err != nil {
		return Holder{} // read while it is being written
	}
	return h
}

// Dir returns the directory of the queue, as it was passed to Open.
func (q *Queue) Dir() string { return q.path }

// Recovered returns a report of the data that Open has set aside, or nil if the queue was
// whole.
func (q *Queue) Recovered() *Recovery { return q.recovery }

// Last returns the index of the last entry that readers can see, or 0 if there
// is none. A queue that is open for reading reads the files at each call.
func (q *Queue) Last() Index {
	if q.readOnly {
		return q.lastCommitted()
	}
	return Index(q.last.Load())
}

// Durable returns the index of the last entry known to be flushed, or 0 if
// there is none. A queue that is open for reading knows only of its own calls of WaitDurable.
func (q *Queue) Durable() Index { return Index(q.durable.Load()) }

// Err returns the reason why the queue takes no more entries, a *FlushError or
// ErrClosed, and nil while it takes them. A full disk is no such reason.
func (q *Queue) Err() error {
	if f := q.failed.Load(); f != nil {
		return f
	}
	if q.closed.Load() {
		return ErrClosed
	}
	return nil
}

// Over returns a channel that is closed once Err returns an error: the queue
// has failed or was closed.
func (q *Queue) Over() <-chan struct{} { return q.over }

// end closes the channel of Over; Err must return an error by then.
func (q *Queue) end() { q.ended.Do(func() { close(q.over) }) }

// refusal returns the reason why nothing may be appended now, or nil. The writer is locked.
func (q *Queue) refusal() error {
	if err := q.Err(); err != nil {
		return err
	}
	if q.w.barred != "" {
		return &BarredError{Reason: q.w.barred}
	}
	return nil
}

// Close flushes all entries, records how far the last cycle is flushed, so that
// the next Open need not scan it, and releases the lock. Appends that wait for
// an open slot fail with ErrClosed, and so do all later calls. Close returns
// the *FlushError if a flush has failed, now or before. Slices from tailers and
// slots stay readable.
func (q *Queue) Close() error {
	err := ErrClosed
	q.ending.Do(func() { err = q.close() })
	return err
}

func (q *Queue) close() error {
	if q.readOnly {
		q.closed.Store(true)
		q.end()
		close(q.quit)
		q.owned.Wait()
		q.dropAll()
		q.tellNoted()
		return errors.Join(q.closeCommits(), q.dir.Close())
	}
	q.w.Lock()
	q.closed.Store(true)
	q.end()
	q.failPending()
	q.w.Unlock()
	close(q.quit)
	q.owned.Wait()
	q.passFinished()
	q.sealReady()
	err := q.leadLast()
	if err == nil {
		q.stampClosed()
	}
	q.prep.mu.Lock()
	q.prep.discard(q)
	q.prep.mu.Unlock()
	q.waiting.wake()
	q.releaseOwn()
	q.dropAll()
	q.tellNoted()
	return errors.Join(err, q.lock.Close(), q.dir.Close())
}

// releaseOwn releases the appender's references to its cycles.
func (q *Queue) releaseOwn() {
	for _, s := range q.w.own {
		q.release(s)
	}
	q.w.own = nil
}

// dropAll closes all files; a file in use is closed by its last user.
func (q *Queue) dropAll() {
	q.set.Lock()
	defer q.set.Unlock()
	for _, s := range q.set.segs {
		q.letGo(s)
	}
}

func (q *Queue) filePath(name string) string { return filepath.Join(q.path, name) }

// warn logs a failure that costs speed or space but no entry.
func (q *Queue) warn(what, name string, err error) {
	if err != nil {
		q.cfg.Logger.Warn("queue: "+what+" failed", "path", q.filePath(name), "error", err)
	}
}
