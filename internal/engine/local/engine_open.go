package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path/filepath"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/sparing"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/queue"
)

func init() { engine.Register("local", Open) }

// open engines of this process by directory.
var running struct {
	sync.Mutex
	engines map[string]*opening
}

// opening is an engine that is open or being opened.
type opening struct {
	ready chan struct{} // closed when e or err is set
	e     *Engine
	err   error
	refs  int           // the number of open handles; 0: it is being closed
	gone  chan struct{} // closed when it is
}

// Open opens the engine on a directory: local:./data, with parameters that the
// package comment lists. The directory is made if it is missing. Opened again
// in the same process it is the same engine, until the last Close.
//
// An error that matches *queue.LockedError names the process that has it open;
// a *queue.CorruptError says what to do.
func Open(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
	s, err := parseURL(u, o)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", engine.Redact(u.String()), err)
	}
	if o.Temporary {
		s.disk = s.disk.withoutFlushes()
	}
	e, err := share(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", u, err)
	}
	return &handle{Engine: e, end: unshare}, nil
}

// handle is one opening of an engine. Closing it twice closes it once.
type handle struct {
	*Engine
	end  func(*Engine) error
	once sync.Once
}

// Close ends this opening; the last one ends the engine.
func (h *handle) Close() (err error) {
	h.once.Do(func() { err = h.end(h.Engine) })
	return err
}

// share opens the engine of a directory, or returns the one that is already open.
func share(ctx context.Context, s *settings) (*Engine, error) {
	op, mine := claimOpening(s.dir)
	if mine {
		op.e, op.err = openEngine(ctx, s)
		close(op.ready)
		for _, path := range []string{s.dir, s.traceFile} {
			if err := secret.Exposed(path); err != nil {
				s.Logger.Warn("other users could read the engine's data", "error", err)
			}
		}
	}
	<-op.ready
	err := op.err
	if err == nil && !mine {
		err = op.e.suits(s)
	}
	if err != nil {
		return nil, errors.Join(err, op.release(s.dir))
	}
	return op.e, nil
}

// claimOpening counts one more user of the directory; mine is set for the one that has to
// open it. It waits for an engine that is being closed.
func claimOpening(dir string) (op *opening, mine bool) {
	running.Lock()
	defer running.Unlock()
	for {
		op = running.engines[dir]
		if op == nil || op.refs > 0 {
			break
		}
		gone := op.gone
		running.Unlock()
		<-gone
		running.Lock()
	}
	mine = op == nil
	if mine {
		op = &opening{ready: make(chan struct{}), gone: make(chan struct{})}
		if running.engines == nil {
			running.engines = map[string]*opening{}
		}
		running.engines[dir] = op
	}
	op.refs++
	return op, mine
}

// release counts one less; the last one closes the engine.
func (op *opening) release(dir string) (err error) {
	running.Lock()
	op.refs--
	last := op.refs == 0
	running.Unlock()
	if !last {
		return nil
	}
	if op.err == nil {
		err = op.e.close()
	}
	running.Lock()
	delete(running.engines, dir)
	running.Unlock()
	close(op.gone)
	return err
}

func unshare(e *Engine) error {
	running.Lock()
	op := running.engines[e.set.dir]
	running.Unlock()
	if op == nil || op.e != e { // abandoned, by a test
		return nil
	}
	return op.release(e.set.dir)
}

// suits refuses a second opening that asks for something else.
func (e *Engine) suits(s *settings) error {
	switch {
	case s.durability != e.set.durability:
		return fmt.Errorf("%s is open in this process with durability %s, not %s", s.dir, e.set.durability, s.durability)
	case s.copies != e.set.copies:
		return fmt.Errorf("%s is open in this process with other parameters of replication", s.dir)
	case s.App != e.set.App:
		return fmt.Errorf("%s is open in this process for the application %q, not %q", s.dir, e.set.App, s.App)
	case s.Trace != nil && s.Trace != e.set.Trace, s.traceFile != "" && s.traceFile != e.set.traceFile:
		return fmt.Errorf("%s is open in this process with another trace, or none", s.dir)
	}
	return nil
}

// openEngine opens the directory and begins a new epoch.
func openEngine(ctx context.Context, s *settings) (*Engine, error) {
	e, err := recoverEngine(ctx, s)
	if err != nil {
		return nil, err
	}
	if err := e.run(ctx); err != nil {
		return nil, errors.Join(err, e.letGo())
	}
	return e, nil
}

// recoverEngine brings the flow back from the newest checkpoint and the journal
// behind it.
func recoverEngine(ctx context.Context, s *settings) (_ *Engine, err error) {
	s.warnOfPlainDirectory()
	if err := makeDirectory(s); err != nil {
		return nil, fmt.Errorf("make directory: %w", err)
	}
	e := &Engine{set: s, again: sparing.New(s.Logger), opened: s.Now(), alarm: make(chan struct{}, 1), runsMoved: make(chan struct{}, 1), quit: make(chan struct{}), over: make(chan struct{})}
	e.ledger, e.mu.onBreak = ledger.NewReader(ledgerState{e}), e.endSoon
	e.lease.patience, e.lease.hurry = context.WithCancel(context.Background())
	e.historian.wake, e.historian.busy = make(chan struct{}, 1), make(chan struct{}, 1)
	e.saver.wake, e.saver.busy = make(chan struct{}, 1), make(chan struct{}, 1)
	e.changingKeys, e.copyingKeys = make(chan struct{}, 1), make(chan struct{}, 1)
	e.indexer.wake, e.indexer.busy = make(chan struct{}, 1), make(chan struct{}, 1)
	e.damage.found, e.damage.byPath = make(chan struct{}, 1), map[string]*damagedFile{}
	e.erasing, e.chunksChanged, e.reviewing = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{}, 1)
	if s.hasPacks {
		e.packs = packs.New(s.disk.Files, s.drawPack)
	}
	e.leaveBudget = e.joinBudget()
	e.prover.asked, e.raised = make(chan *proof, 1), make(chan struct{})
	defer func() {
		if err != nil {
			err = errors.Join(err, e.letGo())
		}
	}()
	if err := e.openJournal(ctx); err != nil {
		return nil, explain(err)
	}
	if e.trace, err = openTrace(s); err != nil {
		return nil, err
	}
	return e, e.recover(ctx)
}

// openJournal opens the journal, of this host alone or with its copies on others.
func (e *Engine) openJournal(ctx context.Context) error {
	s := e.set
	if s.shared != nil {
		e.log, e.lease.Tenure = s.shared, s.shared
		if j, ok := s.shared.(confirming); ok {
			e.log, e.mu.confirm = tentative{j}, j.Confirm
		}
		return nil
	}
	dir, cfg := filepath.Join(s.dir, "journal"), queue.Config{
		CycleBytes: s.cycleBytes, Durability: s.durability, Logger: s.Logger, FS: s.disk.Journal,
		OnRoll: func(queue.CycleInfo) { e.saver.due() }, // its index can be written, its mapping go
	}
	if !s.copies.on {
		q, err := queue.Open(dir, cfg)
		if _, damaged := errors.AsType[*queue.CorruptError](err); damaged && errors.Is(err, fs.ErrNotExist) {
			// Old cycles may have been deleted while the directory was copied.
			cfg.NeededFrom = e.saved()
			q, err = queue.Open(dir, cfg)
		}
		if err == nil {
			e.log = alone{q}
		}
		if err == nil && s.disk.Admit != nil {
			e.log = admitted{alone{q}, s.disk.Admit}
		}
		return err
	}
	c, err := openCopied(ctx, s, dir, cfg)
	if err == nil {
		e.log, e.copied, c.onDamage = c, c, e.noteJournalDamage
	}
	return err
}

// explain adds advice to the errors of the journal.
func explain(err error) error {
	if _, locked := errors.AsType[*queue.LockedError](err); locked {
		return fmt.Errorf("%w. Only one process can open a data directory: stop the other process, or share the data by running `pawl serve` on it and opening pawl:DIR in each program", err)
	}
	if errors.Is(err, queue.ErrCopy) {
		return fmt.Errorf("%w; open the engine with durability=replicated, as before", err)
	}
	return err
}

// indexName is the directory of the index of ended invocations.
const indexName = "journal-index"

// recover opens the files beside the journal, and replays.
func (e *Engine) recover(ctx context.Context) (err error) {
	defer e.endOnPanic("its opening", &err)
	if err := e.refill(ctx); err != nil {
		return err
	}
	e.done = completed.NewIndex(e.set.disk.Files, filepath.Join(e.set.dir, indexName), e.saver.due)
	e.mu.flow = flow.New(e.done)
	e.timers = &e.mu.flow.Due
	e.board = &e.mu.flow.Board
	e.mu.flow.Now, e.mu.flow.Parts.From = e.set.Now, e.set.disk.SplitRowsFrom
	e.mu.flow.Residents.Room, e.mu.flow.KeyLife = e.roomForRuns(), e.set.keyLife()
	e.mu.flow.Residents.MostRequests, e.mu.flow.Residents.HasWorker = e.set.mostRequests(), !e.set.budget.IsAlone
	if j, ok := e.set.shared.(interface{ CommitTime() time.Duration }); ok {
		e.mu.flow.CommitTime = j.CommitTime
	}
	e.earlier = newEarlier(e.set)
	e.past = chronicle.Open(e.set.disk.Files, filepath.Join(e.set.dir, historyName), e.set.vault, e.log.Last().Cycle())
	e.openViews()
	if err := e.openState(); err != nil {
		return err
	}
	marker, err := e.restore()
	if err != nil {
		return err
	}
	if err := e.loadCompleted(marker); err != nil {
		return err
	}
	if e.copied != nil {
		from := marker
		if marker, err = e.follow(ctx, marker); err != nil {
			return err
		}
		if e.trace != nil {
			if err := e.continueTrace(from); err != nil {
				return err
			}
		}
	}
	return e.replay(marker)
}

// run begins a new epoch: from here on workers can join. A source that nobody hears
// waits for the epoch to count, for as long as ctx.
func (e *Engine) run(ctx context.Context) (err error) {
	defer e.endOnPanic("its opening", &err)
	e.gathering = e.newGathering(e.mu.flow)
	e.openLimiter()
	if e.trace != nil {
		e.traceOpen()
	}
	at, err := e.beginEpoch()
	if err != nil {
		return err
	}
	if err := e.commitWithin(ctx, at); err != nil {
		return err
	}
	if err := cmp.Or(e.loadErased(), e.loadStuckChores()); err != nil {
		return err
	}
	if err := e.saveSkipped(); err != nil {
		return err
	}
	if e.lease.Tenure != nil {
		e.holdDeliveries()
		e.spawn(e.resumeDeliveries)
	}
	e.mu.flow.Wake = e.wakeClock
	for _, v := range e.mu.flow.Placement.Expiring {
		v.Since = e.set.Now() // no worker could join before
	}
	e.mu.flow.Indexes.Wake = e.indexer.due
	if len(e.mu.flow.Indexes.ByType) > 0 {
		e.indexer.due()
	}
	e.startPager()
	e.spawnWriter(e.keepIndexing)
	log := e.log // tests replace the field
	e.spawn(func() { e.watchJournal(log) })
	if _, ok := e.set.disk.Files.(storefs.OwnersFS); ok { // nobody's hand reaches one in memory
		e.spawn(e.watchState)
	}
	e.spawnWriter(e.keepTime)
	e.spawnWriter(func() { e.keepErasing(e.lease.patience, e.eraseAsLeader) })
	e.spawn(e.keepSurveying)
	if e.hasOldKeys() {
		e.spawnWriter(e.keepCopyingOldKeys)
	}
	e.spawnWriter(e.keepSaving)
	e.spawnWriter(e.keepSweepingChunks)
	if e.set.shared != nil {
		e.spawnWriter(e.keepMovingOld)
	}
	e.spawn(e.keepProving)
	if !e.set.disk.Steady { // a simulation skips months
		e.spawn(e.keepWatching)
		e.spawnWriter(e.keepTrimming)
		e.spawnWriter(e.keepExpiringActs)
		e.spawn(e.keepRunsIndexed)
	}
	return nil
}

// watchJournal ends the engine with its journal, also while nothing is recorded.
func (e *Engine) watchJournal(log Journal) {
	select {
	case <-log.Over():
		e.failLater(log.Err())
	case <-e.quit:
	}
}

// watchState ends the engine when the files of the store are gone. The journal looks
// after its own.
func (e *Engine) watchState() {
	tick := time.NewTicker(500 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-e.quit:
			return
		case <-tick.C:
		}
		if e.st.Gone() {
			e.st.Poison()
			e.failLater(fmt.Errorf("state %s: %w", e.st.Dir, queue.ErrGone))
			return
		}
	}
}

// close ends the engine. Work that fails here is left to the next opening.
func (e *Engine) close() error {
	done := make(chan error, 1) // nobody may wait any more
	go func() {
		if ok := e.stop(); ok && !e.copied.handOver() {
			e.lastCheckpoint()
		}
		done <- e.letGo()
	}()
	late := time.NewTimer(e.set.closeWait)
	defer late.Stop()
	select {
	case err := <-done:
		return err
	case <-late.C:
		return fmt.Errorf("close engine %s: the disk does not answer for %v; all acknowledged records are in the journal", e.set.dir, e.set.closeWait)
	}
}

// stop fences the sessions that are still joined and ends the helpers. It
// reports whether the engine was sound.
func (e *Engine) stop() bool {
	var sound bool
	e.mu.hold(func() {
		e.mu.closing = true
		e.fenceAll()
		sound = e.mu.failed == nil && !e.mu.isBroken()
	})
	close(e.quit)
	e.lease.hurry()
	e.owned.Wait()
	e.reads.Wait()
	return sound
}

// letGo closes the open files.
func (e *Engine) letGo() (err error) {
	defer e.leaveBudget()
	e.lease.hurry()
	if e.st != nil {
		err = e.st.Close()
	}
	if e.done != nil {
		err = errors.Join(err, e.done.Close())
	}
	if e.log != nil {
		err = errors.Join(err, e.log.Close())
	}
	if e.trace != nil {
		err = errors.Join(err, e.trace.close())
	}
	return err
}

// DataDir is the directory that holds all of the engine: where a program that
// runs on it opens its control socket.
func (e *Engine) DataDir() string { return e.set.dir }
