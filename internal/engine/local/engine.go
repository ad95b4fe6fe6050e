package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/agenda"
	"github.com/pawl-go/pawl/internal/engine/local/internal/board"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Journal is the log to which the engine appends its records. A record is durable once it counts: once it is
// on the disk, or with as many hosts as must have it, or in the log of another system.
type Journal interface {
	Append(parts ...[]byte) (queue.Index, error) // one record
	AwaitRoom(n int)                             // returns when an Append of n bytes will not wait for the file system
	Last() queue.Index
	Durable() queue.Index
	WaitDurable(ctx context.Context, i queue.Index) error
	Read(i queue.Index) ([]byte, error)
	NewTailer(from queue.Index) Tailer
	First() queue.Index
	Cycles() []queue.CycleInfo
	ReleaseBefore(i queue.Index) error
	Unmap(before queue.Index)
	Over() <-chan struct{} // closed once Err says why nothing is recorded any more
	Err() error
	Close() error
}

// Tailer reads records in order, as queue.Tailer does.
type Tailer interface {
	Next(ctx context.Context) (queue.Index, []byte, error)
	TryNext() (queue.Index, []byte, bool, error)
	Close()
}

// Engine is the embedded engine on one directory. All methods are safe for
// concurrent use.
type Engine struct {
	// set has the options and the parameters of the URL.
	set *settings
	// log is the journal.
	log Journal
	// copied is the same journal if it has copies on our own hosts, and otherwise nil.
	copied *copied
	// lease says whether this process may still write a journal that is in another system.
	lease lease
	// st is the store, into which checkpoints write.
	st *store.Store
	// blocks is the cache of a shared engine's store; else nil.
	blocks *store.BlockCache
	// leaveBudget returns the engine's share of the memory.
	leaveBudget func()
	// ledger reads the ledger. It must not be used with mu held.
	ledger ledger.Reader
	// timers is Flow.Due. Only its method NoneBefore is called without mu.
	timers *flow.Timers
	// done finds the record that has ended an invocation.
	done *completed.Index
	// erased has the marks of the erasures that the files do not reflect yet.
	erased views.Erased
	// earlier keeps two earlier states, for copies of the directory.
	earlier *store.Earlier
	// trace records a trace. It is nil if none was asked for.
	trace *tracer
	// again logs the warnings that may repeat, but not each time.
	again *slog.Logger
	// origin identifies the data. It is set before any worker joins.
	origin engine.Origin

	// border decides what the workers may learn while parcels are under way. It is nil without other shards.
	border *border

	// examineServer returns the findings of the server that offers this engine; nil without a server.
	examineServer atomic.Pointer[func() []engine.Finding]
	// postponed has the work of the sweep that needs unreadable data.
	postponed postponedWork
	// damage lists the damaged files of the store.
	damage damagedFiles
	// changingKeys and copyingKeys have one slot each, which is filled during changeKeys and copyOldKeys.
	changingKeys, copyingKeys chan struct{}
	// eraser is the progress of the erasures in the files.
	eraser eraser
	// faults lists the conditions of the engine that need an operator.
	faults faultList
	// strangers lists the workers that refuse this engine, since they have known other data.
	strangers strangers

	// last is the newest applied record. It is stored under mu and read without.
	last atomic.Uint64
	// onlyReads is true while the engine leaves older data at their format: see engine_format.go. It changes under mu.
	onlyReads atomic.Bool
	// raised is closed when that time ends.
	raised chan struct{}

	// limiter is the flow's limiter, for use without mu.
	limiter *limiter.Limiter
	// board is the flow's board, for use without mu.
	board *board.Board
	// gathering waits for the sessions of the last epoch. It is nil if none of them can resume.
	gathering *gathering

	// mu guards the flow and the members.
	mu guarded
	// roster has the same workers as mu.members, for readers without mu.
	roster engine.Roster

	// alarm wakes the clock. One slot is enough, since the clock then looks at everything.
	alarm chan struct{}
	// runsMoved wakes keepRunsIndexed.
	runsMoved chan struct{}
	// startTurns orders the starts of clients while the engine lags.
	startTurns startTurns
	// quit is closed when the engine is being closed.
	quit chan struct{}
	// over is closed when the engine has failed.
	over chan struct{}
	// owned counts the engine's own goroutines.
	owned sync.WaitGroup
	// reads counts the readers of the store. It grows only under mu, and not while the engine closes.
	reads sync.WaitGroup
	// opened is the time at which this process has opened the engine.
	opened time.Time
	// pager moves work between memory and the backlog.
	pager pager
	// saver makes checkpoints.
	ahead readAhead
	saver saver
	// prover shows whether the engine can record.
	prover prover

	// askers remembers long lines of questions. Only the sweep uses it.
	askers askers
	// passed remembers the offers that fit no question. Only the sweep uses it.
	passed passedOver
	// misfits has the requests among those offers that may have to be rejected. Only the sweep uses it.
	misfits []misfitRequest
	// batchCounts remembers the batches that are not complete. Only the sweep uses it.
	batchCounts batchCounts
	// agenda is the progress of the sweep among the entries that are due.
	agenda agenda.Agenda
	// ownChores is the number of the first chore that is certainly of this process. It is nil before the first sweep.
	ownChores *uint64
	// offerBytes counts the bytes of the unused offers. Only the sweep changes it.
	offerBytes offerBytes

	// indexer writes the rows of the indexes.
	indexer  indexer
	pastAway atomic.Pointer[pastOutage] // nil unless the journal waits for the history
	// past is the history: the excerpts of the deleted cycles of the journal.
	past      *chronicle.Chronicle
	historian historian

	// packs has the frames of the chunks. It is nil unless the files are as safe as the journal.
	packs *packs.Packs
	// unreviewed has the packs of earlier leaders that the sweep of the chunks has yet to look at. Only that sweep uses it.
	unreviewed []packs.Pack
	// reviewing has one slot, which is filled during reviewPack.
	reviewing chan struct{}
	// chunksChanged wakes the sweep of the chunks. It has one slot.
	chunksChanged chan struct{}
	// lacksRoom is true if a chunk was refused for lack of room since the last sweep.
	lacksRoom atomic.Bool

	// views answers the inquiries of operators.
	views *views.Views
	// failedQuery is nil unless a query has panicked.
	failedQuery atomic.Pointer[failedQuery]
	// hasSkipped is true from the skipping of a record until the checkpoint behind it. Only the opening uses it.
	hasSkipped bool
	// erasing wakes the goroutine that erases data from the files. It has one slot.
	erasing chan struct{}
	// walking is taken before mu by a walk over all actors, since two such walks would keep giving way to each other.
	walking sync.Mutex
	// acting lets other goroutines run during a long series of an operator's acts.
	acting pace.Pacer
	// acts counts the acts of operators. Each act makes the census outdated.
	acts atomic.Uint64
}

// errClosed is the cause of errors after the engine was closed.
var errClosed = errors.New("the engine is closed")

// unavailable is an error of the engine as a whole.
func unavailable(err error) error { return &engine.Error{Code: engine.ErrUnavailable, Err: err} }

// usable says why the engine takes no records. mu is held.
func (e *Engine) usable() error {
	switch {
	case e.mu.failed != nil:
		return unavailable(e.mu.failed)
	case e.mu.closing:
		return unavailable(errClosed)
	case e.mu.imported:
		return unavailable(errImported)
	}
	return e.mu.errBroken()
}

// append puts the record in w into the journal. mu is held. On an error
// nothing was recorded: a full disk is over once there is space again, a
// failed flush never.
func (e *Engine) append(w *record.Encoder) (engine.Position, error) {
	if err := e.mu.errBroken(); err != nil {
		return 0, err
	}
	raises := e.onlyReads.Load() && !w.IsAboutSessions()
	if raises {
		writeFormat(w)
	}
	e.stamp(w)
	if err := e.checkReadable(); err != nil {
		return 0, unavailable(err)
	}
	size := w.Size()
	parts := w.Parts()
	i, err := e.log.Append(parts...)
	if err == nil {
		e.mu.applying = engine.Position(i)
		if w.Call != nil {
			e.mu.flow.ApplySession(w.Call)
		}
		if raises {
			e.noteFormat()
		}
		e.mu.flow.Seen++
		e.mu.flow.Copied += size
		if size >= e.mu.refused {
			e.mu.refused = 0
		}
		if e.trace != nil {
			e.traceAppended(w, engine.Position(i))
		}
		e.noteMentions(engine.Position(i), parts...)
		e.countUnsaved(size)
		if e.saver.bytes >= e.set.checkpointBytes {
			e.saver.due()
		}
		if w.ParcelsTo|w.ParcelFrom != 0 {
			e.border.recorded(w.ParcelsTo, w.ParcelFrom, engine.Position(i))
		}
		// Now, not once it is applied: an answer that applying it sends may be
		// asked for its commit at once.
		e.newest(engine.Position(i))
		return engine.Position(i), nil
	}
	switch {
	case errors.Is(err, queue.ErrTooLarge):
		return 0, &engine.Error{Code: engine.ErrTooLarge, Err: err}
	case errors.Is(err, queue.ErrFull):
		e.mu.refused = size
	default:
		e.fail(err)
	}
	return 0, unavailable(err)
}

// largeRecord is the size from which a series of records can outrun the preparation of the journal.
const largeRecord = 4 << 10

// awaitRoom makes the writer of a large record wait for the journal before it locks the mutex.
// Otherwise all calls would wait with it. Every writer waits here for checkpoints that lag.
func (e *Engine) awaitRoom(size int) {
	e.set.brake.wait(size, e.quit)
	if size >= largeRecord {
		e.log.AwaitRoom(size)
	}
}

// newest makes the record at p the newest. mu is held.
func (e *Engine) newest(p engine.Position) {
	e.mu.flow.Last = p
	e.last.Store(uint64(p))
}

// applied does the follow-up work after the record at p was applied. mu is held.
func (e *Engine) applied(p engine.Position) {
	e.newest(p)
	f := e.mu.flow
	for len(f.Placement.Freed) > 0 {
		a := f.Placement.Freed[0]
		f.Placement.Freed = f.Placement.Freed[1:]
		if f.TryPlace(a) {
			f.DeliverLine(a)
		}
	}
	if calls := f.Abandoned; len(calls) > 0 {
		f.Abandoned = nil
		_ = e.skipCalls(calls, runGivenUp) // after an error they stay parked
	}
	for len(f.Decided) > 0 {
		d := f.Decided[0]
		f.Decided = f.Decided[1:]
		if d.Status != flow.InFlow || d.Child != nil || d.OwesCleanUp() || d.Hosted() && !mutant.Is(mutant.EndedAtOnce) {
			continue
		}
		if _, err := e.conclude(d, d.Ending, record.FlagOperator); err != nil {
			e.set.Logger.Warn("local engine: a canceled request waits for a worker", "invocation", d.Request.ID.String(), "error", err)
		}
	}
}

// fail ends the engine for good: nothing is recorded and nothing commits any
// more. mu is held.
func (e *Engine) fail(err error) {
	if e.mu.failed != nil {
		return
	}
	e.mu.failed = err
	close(e.over)
	if !e.mu.closing {
		e.set.Logger.Error("local engine: the engine failed, and records nothing more", "dir", e.set.dir, "error", err)
	}
	e.fenceAll()
}

// Over is closed when the engine has failed, and records nothing more. Err says why.
func (e *Engine) Over() <-chan struct{} { return e.over }

// Err returns why the engine has failed.
func (e *Engine) Err() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.failed
}

func (e *Engine) failLater(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.fail(err)
}

// processOnly: a record counts as soon as it is handed to the operating system.
func (e *Engine) processOnly() bool { return e.set.durability == queue.Process }

// committed reports whether the record at p counts.
func (e *Engine) committed(p engine.Position) bool {
	if e.mu.hasBrokenAt(p) {
		return false
	}
	if e.processOnly() {
		return uint64(p) <= e.last.Load()
	}
	if queue.Index(p) > e.log.Durable() || !e.lease.valid() {
		return false
	}
	if e.trace != nil {
		e.traceCommit()
	}
	return true
}

// wait returns once the record at p is committed. Callers get no answer before that: the
// guarantee NothingLost.
func (e *Engine) wait(ctx context.Context, p engine.Position) error {
	if e.mu.hasBrokenAt(p) {
		return e.mu.errBroken()
	}
	if e.processOnly() {
		if uint64(p) <= e.last.Load() {
			return nil
		}
		return unavailable(fmt.Errorf("wait for record %v: there is no such record", queue.Index(p)))
	}
	err := e.log.WaitDurable(ctx, queue.Index(p))
	switch {
	case e.mu.hasBrokenAt(p):
		return e.mu.errBroken()
	case err == nil:
		if e.trace != nil {
			e.traceCommit()
		}
		return nil
	case ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return context.Cause(ctx)
	}
	if e.log.Err() != nil {
		e.failLater(err)
	}
	return unavailable(err)
}

// commit is like wait, but no caller's context can end it.
func (e *Engine) commit(p engine.Position) error {
	ctx := context.Background()
	if e.lease.Tenure != nil {
		ctx = e.lease.patience
	}
	return e.wait(ctx, p)
}

// commitWithin is commit, for no longer than ctx.
func (e *Engine) commitWithin(ctx context.Context, p engine.Position) error {
	if e.lease.Tenure != nil {
		var stop context.CancelFunc
		ctx, stop = context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(e.lease.patience, stop)()
	}
	return e.wait(ctx, p)
}

// recordProgress records and applies ops of one kind. mu is held.
func (e *Engine) recordProgress(op protowire.Number, xs ...*record.ProgressOp) (engine.Position, error) {
	if err := e.usable(); err != nil {
		return 0, err
	}
	w := record.NewEncoder()
	defer w.Free()
	for _, x := range xs {
		w.Progress(op, x)
	}
	return e.recordOp(w, func(at engine.Position) { e.mu.flow.ApplyProgress(w, at) })
}

// stamp ends a record with the op session if it needs one: for the number of its call, the name of
// an operator, or its time. Requests and outcomes have times of their own, so most records need none.
func (e *Engine) stamp(w *record.Encoder) {
	if w.Timed && w.Call == nil && w.Person == "" {
		return
	}
	var x record.SessionOp
	if w.Call != nil {
		x = *w.Call
	}
	if w.Person != "" {
		x.Person = w.Person
	}
	if !w.Timed {
		x.When = e.set.Now()
	}
	w.Session(&x)
}

func (e *Engine) recordOp(w *record.Encoder, apply func(engine.Position)) (engine.Position, error) {
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	apply(at)
	e.applied(at)
	return at, nil
}
